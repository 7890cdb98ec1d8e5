name: tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      # Dependabot leaves lock files outdated, which fails the restore. It does not rebuild the page's bundle either.
      - name: Complete Dependabot's update
        if: github.event.pull_request.user.login == 'dependabot[bot]'
        run: .ci/regenerate
      - name: Build with the analyzers and style rules
        run: dotnet build -p:RunAnalyzers=true
      - name: Check the formatting
        run: |
          dotnet format whitespace src --folder --verify-no-changes
          dotnet format whitespace tests --folder --verify-no-changes
      - run: tests/run --no-build
      - if: failure()
        uses: actions/upload-artifact@v6.0.0
        with:
          name: results-of-short-tests
          path: artifacts/test-results

  # Many of these tests are long, but an update of DotNext must not be merged without them.
  consensus:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      - name: Complete Dependabot's update
        if: github.event.pull_request.user.login == 'dependabot[bot]'
        run: .ci/regenerate
      - run: .ci/consensus
      - if: failure()
        uses: actions/upload-artifact@v6.0.0
        with:
          name: results-of-consensus-tests
          path: artifacts/test-results

  # This job fails until the files are committed, because a merge without them would break the main branch.
  generated-files:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      - run: .ci/regenerate
      - name: Check that the generated files are up to date
        run: |
          git diff --stat --exit-code ||
            { echo "::error::Run .ci/regenerate on this branch, and commit its changes."; exit 1; }
