name: build

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: build-${{ github.ref }}
  cancel-in-progress: true

# The Linux image is pinned, because later ones do not provide $CONDA.
jobs:
  build:
    name: Java ${{ matrix.java }} on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    # All checks take about 110 minutes on two cores. Allow for a runner that is half as fast.
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04]
        java: [17, 21, 25]
        include:
          - { os: macos-15, java: 25 }
          - { os: windows-2025, java: 25 }
    env:
      ALL_CHECKS: ${{ matrix.java == 17 && github.event_name != 'pull_request' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - name: Install micromamba
        if: matrix.java == 17
        run: |
          "$CONDA/bin/conda" create --quiet --yes --prefix "$RUNNER_TEMP/mamba" --override-channels \
            --channel conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/micromamba
      - if: env.ALL_CHECKS == 'true'
        run: bash .ci/run --all
      - if: env.ALL_CHECKS != 'true' && runner.os == 'Linux'
        run: ./mvnw -ntp verify -Pstyle-checks ${{ matrix.java >= 21 && '-Pvirtual-threads' || '' }}
      - if: env.ALL_CHECKS != 'true' && matrix.java == 17
        run: bash .ci/run --fencing
      - if: runner.os != 'Linux'
        run: ./mvnw -ntp verify
