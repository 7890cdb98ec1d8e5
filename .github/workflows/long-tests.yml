name: long tests

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  long-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
          # The upgrade tests build the newest release from the history.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      - name: Install the programs without which tests are skipped
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends faketime haproxy iproute2 nftables prometheus
      # Ubuntu denies that to users by default. The manual's sessions run in namespaces of their own.
      - name: Allow user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: dotnet build
      - run: tests/scripts/released.sh program
      - name: Run the long tests
        run: |
          dotnet test --no-build -m:1 --filter Category=Long --blame-hang-timeout 30m --blame-hang-dump-type none
