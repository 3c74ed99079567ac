# Publishes a version when its tag is pushed. See docs/releasing.md.
name: Release

on:
  push:
    tags: ['v*']

permissions: {}

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    permissions:
      contents: read

  package:
    needs: test
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Check the version and the repository
        run: |
          test "$GITHUB_REF_NAME" = "v$(jq --raw-output .version package.json)"
          jq --exit-status .repository package.json
      # Don't use a cache: a manipulated one would end up in the package.
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 24
      - run: npm run package
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-path: |
            *.vsix
            *.tgz
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: package
          path: |
            *.vsix
            *.tgz
          if-no-files-found: error

  publish:
    name: ${{ matrix.registry }}
    needs: package
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: read
      id-token: write
    strategy:
      fail-fast: false
      matrix:
        include:
          - registry: Visual Studio Marketplace
            command: vsce publish
            token: VSCE_PAT
            withoutToken: --oidc
          - registry: Open VSX
            command: ovsx publish
            token: OVSX_PAT
            withoutToken: --trusted-publishing
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          sparse-checkout: .github/publish
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 24
      - run: npm ci --ignore-scripts
        working-directory: .github/publish
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0 # v5.0.0
        with:
          name: package
      # Uses the registry's token if the environment has one, and otherwise the identity of this workflow.
      - run: |
          if [ -n "$TOKEN" ]; then export ${{ matrix.token }}="$TOKEN"; else set -- ${{ matrix.withoutToken }}; fi
          .github/publish/node_modules/.bin/${{ matrix.command }} "$@" --skip-duplicate --packagePath *.vsix
        env:
          TOKEN: ${{ secrets[matrix.token] }}

  release:
    name: GitHub release
    needs: publish
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0 # v5.0.0
        with:
          name: package
      - run: gh release create "$GITHUB_REF_NAME" *.vsix *.tgz --verify-tag --generate-notes
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
