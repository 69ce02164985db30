name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs the programs that the tests need from Debian's packages, and only as root.
    container:
      image: debian:12
      # The tests kill processes, whose orphans need a parent that reaps them.
      options: --init --shm-size 1g
    steps:
      - name: Install the prerequisites
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git libicu72 npm procps
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - name: Trust the clone, which belongs to the runner's user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: test-results
          path: artifacts/test-results
