# Runs the Python and interoperability tests against the newest release of every library and server.
name: weekly

on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  unpinned:
    strategy:
      fail-fast: false
      matrix:
        target: [test-python, interop, engines, pretrained]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      CAUCUS_UNPINNED: "1"
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the Python tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - if: matrix.target == 'engines'
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - run: pipx install uv
      - run: make ${{ matrix.target }}
