# One pull request a month for each kind. Before you merge one for NuGet, follow src/DEPENDENCIES.md.
version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    groups:
      nuget:
        patterns: ["*"]
    ignore:
      # Version 8 and later are commercial.
      - dependency-name: FluentAssertions
        versions: [">= 8.0.0"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
    groups:
      base-images:
        patterns: ["*"]
