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
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    # All checks take about 110 minutes on two cores. Allow for a runner that is half as fast.
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    env:
      ALL_CHECKS: ${{ startsWith(matrix.os, 'ubuntu') && github.event_name != 'pull_request' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Install micromamba
        if: runner.os == 'Linux'
        run: |
          "$CONDA/bin/conda" create --quiet --yes --prefix "$RUNNER_TEMP/mamba" --override-channels \
            --channel conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/micromamba
      - if: env.ALL_CHECKS == 'true'
        run: bash .ci/run --all
      - if: env.ALL_CHECKS != 'true' && runner.os == 'Linux'
        run: ./mvnw -ntp verify -Pstyle-checks -Pvirtual-threads
      - if: env.ALL_CHECKS != 'true' && runner.os == 'Linux'
        run: bash .ci/run --fencing
      - if: runner.os != 'Linux'
        run: ./mvnw -ntp verify

  native:
    name: Native image (${{ matrix.stack }})
    # A release calls this workflow for a tag, and must not depend on an experimental feature.
    if: github.event_name == 'push' && github.ref_type == 'branch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stack: [jdbc, web]
    env:
      STACK: ${{ matrix.stack }}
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
      - run: verification/native/build.sh "$STACK"
      - run: verification/native/check.sh "$STACK" "$PWD/verification/native/target/$STACK/target/locks"
