# Runs the tests that need time or luck, and the audit for all severities. See docs/contributing.md.
name: Long tests

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat. Leave it empty for a random one.
        required: false

permissions:
  contents: read

env:
  CI: 'true'
  KUBESETS_SEED: ${{ inputs.seed }}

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
      - run: npm audit --omit=dev --audit-level=info

  test:
    name: ${{ matrix.layers }}
    runs-on: ubuntu-24.04
    # About twice the time on two cores. As one job, that would exceed GitHub's limit of six hours.
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        layers: [programs cluster, expressions unit windows real-node e2e, systems]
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
      # Installs the databases for tests.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
        with:
          init-shell: none
      # Caches the binaries, because linking them takes long even if Go has cached all packages.
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: .cache/cluster
          key: cluster-long-${{ strategy.job-index }}-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('dev/cluster/**/go.sum', 'dev/cluster/**/go.mod', 'dev/cluster/**/*.go', 'src/manifests/schema/releases.json') }}
      # The runner's Docker brings a containerd that conflicts with Ubuntu's packages for the real node.
      - run: sudo apt-get remove --yes containerd.io
      # Runs as root to create the real node's namespaces and mounts, and to install packages.
      - name: npm run test:long
        run: sudo --preserve-env=CI,KUBESETS_SEED env "PATH=$PATH" npm run test:long -- ${{ matrix.layers }}
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: failure()
        with:
          name: artifacts-${{ strategy.job-index }}
          path: test/artifacts
          if-no-files-found: ignore

  kind:
    name: Scaffolds with their real images
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          cache: npm
      # Installs the clients.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3
        with:
          init-shell: none
      # The runner has kind, kubectl and Maven.
      - run: kind create cluster --kubeconfig "$RUNNER_TEMP/kubeconfig" --wait 5m
      - run: KUBESETS_KUBECONFIG="$RUNNER_TEMP/kubeconfig" npm run test:long -- systems

  # The tree relies on how `reveal` works inside VS Code, which can change without notice.
  insiders:
    name: VS Code Insiders with a cluster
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
          VSCODE_VERSION: insiders
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        if: failure()
        with:
          name: artifacts-insiders
          path: test/artifacts
          if-no-files-found: ignore
