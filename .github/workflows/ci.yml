name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      parts:
        description: The groups of parts of .ci/run, as a JSON array. Each element is one job, whose parts share a build.
        type: string
        required: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.parts || '["lint fast", "processes", "virtual"]') }}
    # .ci/run installs the programs that the tests need from Debian's packages, and only as root.
    container:
      image: debian:12
      # The tests kill processes, whose orphans need a parent that reaps them. The tests of a full disk mount a tmpfs.
      options: --init --shm-size 1g --cap-add SYS_ADMIN --security-opt apparmor=unconfined
    steps:
      - name: Install the prerequisites
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git libatomic1 libicu72 procps
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Trust the clone, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run --part ${{ matrix.part }}
      # A release runs this job too. Only the tests of data from outside the repository may be skipped, and their reason names the variable.
      - name: Require the tests of the data of earlier releases
        run: |
          awk '/Integration\.(StoredData|[A-Za-z]+Release)Tests\./ && !/ORLEANSSTORE_RELEASES/ { print; found = 1 } END { exit found }' \
            artifacts/test-results/skipped.txt
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: test-results-${{ matrix.part }}
          path: artifacts/test-results

  two-commands:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: .ci/two-commands
        shell: bash
