name: tests

on:
  push:
    branches: [main]
  pull_request:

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
      - name: Build with the analyzers and style rules
        run: dotnet build -p:RunAnalyzers=true
      - name: Check the formatting
        run: |
          dotnet format whitespace src --folder --verify-no-changes
          dotnet format whitespace tests --folder --verify-no-changes
      - run: tests/run --no-build
