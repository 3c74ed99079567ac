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
    timeout-minutes: 5
    permissions:
      contents: read
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Check the version and the repository
        run: |
          test "$GITHUB_REF_NAME" = "v$(jq --raw-output .version package.json)"
          jq --exit-status .repository package.json
      # Don't use a cache: a manipulated one would end up in the package.
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm run package
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: |
            *.vsix
            *.tgz
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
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
    timeout-minutes: 5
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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          sparse-checkout: .github/publish
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm ci --ignore-scripts
        working-directory: .github/publish
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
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
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: package
      - run: gh release create "$GITHUB_REF_NAME" *.vsix *.tgz --verify-tag --generate-notes
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
