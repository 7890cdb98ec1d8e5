# Advisories appear without a commit, so the packages are audited every night.
name: audit

on:
  schedule:
    - cron: "7 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      - run: dotnet restore --locked-mode
      - name: Check the licences, and look for known vulnerabilities
        run: .ci/supply-chain --release
