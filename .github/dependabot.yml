# One pull request a month for each kind. Before you merge one, follow src/DEPENDENCIES.md.
version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    groups:
      nuget:
        patterns: ["*"]
        # Our guards depend on DotNext's internals, so its update gets a pull request and a review of its own.
        exclude-patterns: ["DotNext*"]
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

  - package-ecosystem: docker-compose
    directory: /
    schedule:
      interval: monthly
    groups:
      compose-images:
        patterns: ["*"]
    ignore:
      # The compose file builds this image itself.
      - dependency-name: vectron-placementdriver

  - package-ecosystem: npm
    directory: /src/Vectron.PlacementDriver.Server/Page/web
    schedule:
      interval: monthly
    groups:
      page:
        patterns: ["*"]
