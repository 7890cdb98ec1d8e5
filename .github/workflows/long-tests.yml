name: long tests

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The first seed of the random tests. Leave it empty for a new one.
        type: string
  # A release is tested with the fixed seeds, so that its result can be repeated.
  workflow_call:
    inputs:
      seed:
        type: string
        default: "1"

permissions:
  contents: read

jobs:
  long-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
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
      # Ubuntu restricts them by default. The manual's sessions run in namespaces of their own.
      - name: Allow user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # The long simulations run several times faster when they are optimized. They keep their assertions.
      - run: dotnet build -p:Optimize=true
      - run: tests/scripts/released.sh program
      - run: tests/scripts/released.sh program 12f62503
      - name: Choose the seeds
        env:
          SEED: ${{ inputs.seed }}
        run: .ci/seed "$SEED"
      # Disk faults and network partitions need root. The filter replaces the default one, so the long tests run too.
      - name: Run all tests as root
        run: |
          sudo --preserve-env env "PATH=$PATH" dotnet test --no-build -m:1 --filter Vectron.PlacementDriver \
            --blame-hang-timeout 30m --blame-hang-dump-type none
      - if: failure()
        run: .ci/failures artifacts/test-results
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6.0.0
        with:
          name: results-of-long-tests
          path: artifacts/test-results
