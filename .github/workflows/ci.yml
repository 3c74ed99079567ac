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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      # Lower severities fail only the nightly audit, so that one without a fix can't block a release.
      - run: npm audit --omit=dev --audit-level=high

  linux:
    name: All layers
    runs-on: ubuntu-24.04
    timeout-minutes: 110
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: |
            package-lock.json
            dev/vscode/package-lock.json
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: '1.27'
          cache-dependency-path: dev/cluster/**/go.sum
      # Installs Kubernetes, Helm, nginx and the databases.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
        with:
          init-shell: none
      # The runner's Docker brings a containerd that conflicts with Ubuntu's packages for the real node.
      - run: sudo apt-get remove --yes containerd.io
      # Runs as root to create the real node's namespaces and mounts, and to install packages.
      # There is no display, so this shows VS Code as a server in the runner's Chrome.
      - run: sudo env "PATH=$PATH" .ci/run
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: failure()
        with:
          name: artifacts-linux
          path: test/artifacts
          if-no-files-found: ignore

  desktop:
    name: Desktop VS Code with a cluster
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: |
            package-lock.json
            dev/vscode/package-lock.json
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: '1.27'
          cache-dependency-path: dev/cluster/**/go.sum
      # Installs Kubernetes, Helm, nginx and the databases.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
        with:
          init-shell: none
      - run: xvfb-run --auto-servernum npm run test:cluster -- integration desktop
        env:
          VSCODE_TEST_HOST: desktop
      # Electron uses a different TLS library than Node.js. The step above has downloaded VS Code.
      - name: Compare connections with kubectl's, on Electron
        run: |
          KUBESETS_ELECTRON=$(realpath --canonicalize-existing .vscode-test/vscode-linux-*/code)
          export KUBESETS_ELECTRON
          npm test -- test/cluster/kube/setups/setups.test.ts
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: failure()
        with:
          name: artifacts-desktop
          path: test/artifacts
          if-no-files-found: ignore

  others:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: |
            package-lock.json
            dev/vscode/package-lock.json
      - run: npm run lint
      - run: npm test
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: failure()
        with:
          name: artifacts-${{ matrix.os }}
          path: test/artifacts
          if-no-files-found: ignore
