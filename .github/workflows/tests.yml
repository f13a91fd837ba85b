# Runs the tests of CI on every push, and all tests in shards every night. See docs/testing.md.
name: tests

on:
  push:
    branches: ["**"]
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  push:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container: &lab
      image: debian:12
      # The lab needs namespaces, control groups, loop devices, and a place for its files that is not an overlay.
      options: --privileged --init --cgroupns=host --volume /dev:/dev --volume /var/tmp --volume /var/cache
    steps:
      - &prepare
        run: |
          apt-get update
          apt-get install -y --no-install-recommends git curl bzip2 ca-certificates
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - &checkout
        uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Some tests run earlier releases.
      - &micromamba
        uses: mamba-org/setup-micromamba@v2
        id: python
        with:
          init-shell: none
          environment-name: python
          create-args: --channel conda-forge python=3.15
      - &python
        run: echo "$PYTHON_HOME/bin" >>"$GITHUB_PATH"
        env:
          PYTHON_HOME: ${{ steps.python.outputs.environment-path }}
      - run: .ci/run
      - &keep-output
        uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: test-output-${{ strategy.job-index }}
          path: tests/output

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container: *lab
    steps:
      - *prepare
      - *checkout
      - *micromamba
      - *python
      - run: ./run test all --shard ${{ matrix.shard }}/8
      - *keep-output
