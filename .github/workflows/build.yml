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

  native:
    name: Native image (${{ matrix.stack }}, Spring Boot ${{ matrix.boot }})
    # A release calls this workflow for a tag, and must not depend on an experimental feature.
    if: github.event_name == 'push' && github.ref_type == 'branch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - { stack: jdbc, boot: 3.5.16 }
          - { stack: jdbc, boot: 4.2.1 }
          - { stack: web, boot: 4.2.1 }
    env:
      STACK: ${{ matrix.stack }}
      BOOT: ${{ matrix.boot }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: graalvm
          java-version: 25
          cache: maven
      # The runner already has PostgreSQL and the MySQL client.
      - name: Install the servers
        run: |
          "$CONDA/bin/conda" create --quiet --yes --prefix "$RUNNER_TEMP/mamba" --override-channels \
            --channel conda-forge micromamba
          PATH="$RUNNER_TEMP/mamba/bin:$PATH" scripts/servers.sh
      - run: ./mvnw -ntp install -Dmaven.test.skip -pl redlock-spring-boot-starter -am
      - run: verification/native/build.sh "$STACK" "$BOOT"
      - run: verification/native/check.sh "$STACK" "$PWD/verification/native/target/$STACK-$BOOT/target/locks"
