version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    groups:
      # Each library in the package gets its own pull request. Tools share one.
      tools:
        dependency-type: development
    ignore:
      # These must match the oldest supported VS Code and its Node.js.
      - dependency-name: '@types/vscode'
      - dependency-name: '@types/node'
        update-types: [version-update:semver-major]
  - package-ecosystem: npm
    directory: /.github/publish
    schedule:
      interval: monthly
