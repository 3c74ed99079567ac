name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

env:
  CI: 'true'

jobs:
  audit:
    name: Audit shipped libraries
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 24
      - run: npm audit --omit=dev

  test:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          # Runs all layers. A skipped layer fails.
          - os: ubuntu-24.04
            layers: ''
          # Journeys only run on Linux.
          - os: macos-15
            layers: lint types package unit agreement integration
          # The API server doesn't run on Windows, so tests that need it are skipped.
          - os: windows-2025
            layers: lint types package unit integration
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 24
          cache: npm
          cache-dependency-path: |
            package-lock.json
            dev/vscode/package-lock.json
      - uses: actions/setup-go@44694675825211faa026b3c33043df3e48a5fa00 # v6.0.0
        if: runner.os != 'Windows'
        with:
          go-version-file: dev/cluster/metrics-server/go.mod
          cache-dependency-path: dev/cluster/**/go.sum
      # Installs Kubernetes and the databases for tests.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
        if: runner.os != 'Windows'
        with:
          init-shell: none
      # Caches the binaries, because linking them takes long even if Go has cached all packages.
      - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        if: runner.os != 'Windows'
        with:
          path: .cache/cluster
          key: cluster-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('dev/cluster/**/go.sum', 'dev/cluster/**/go.mod', 'dev/cluster/**/*.go', 'src/manifests/schema/releases.json') }}
      # Runs as root to create the real node's namespaces and mounts, and to install packages.
      - name: npm test
        if: runner.os == 'Linux'
        run: sudo --preserve-env=CI,GOCACHE,GOMODCACHE env "PATH=$PATH" npm test
      - name: npm test
        if: runner.os != 'Linux'
        run: npm test -- ${{ matrix.layers }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: always()
        with:
          name: artifacts-${{ matrix.os }}
          path: |
            test/artifacts
            *.vsix
          if-no-files-found: ignore
