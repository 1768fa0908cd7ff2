name: check

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # release.yml

permissions:
  contents: read

jobs:
  vet:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - run: .ci/run vet

  linux:
    name: ${{ matrix.stage }}
    needs: vet
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, quick, go, python, interop, engines, compose]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the end-to-end tests build the previous release
          persist-credentials: false
      - if: matrix.stage == 'go'
        uses: actions/cache@v4
        with:
          path: ~/releases
          key: releases-${{ hashFiles('tests/program/*.go') }}
      # .ci/run wants a Debian machine of its own: it installs packages, and makes networks and containers.
      - run: >-
          docker run --rm --init --privileged --volume /var/lib/docker --volume "$PWD:/checkout:ro"
          --volume "$HOME/releases:/root/.cache/caucus-ci/releases"
          golang:1.27-bookworm sh -c 'cp -r /checkout /src && /src/.ci/run ${{ matrix.stage }}'

  others:
    needs: vet
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 40
    defaults:
      run:
        shell: bash
    steps:
      - run: git config --global core.autocrlf false # test data must keep their bytes
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
      - run: go build ./...
      - run: go test ./...
