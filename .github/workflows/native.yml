name: native programs and image

on:
  schedule:
    - cron: "47 3 * * *"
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
  native:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      - name: Install a linker, and the programs without which tests are skipped
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends gcc libc6-dev faketime haproxy prometheus
      - run: .ci/native
      - name: Choose the seeds
        env:
          SEED: ${{ inputs.seed }}
        run: .ci/seed "$SEED"
      # The filter replaces the default one, so the long tests run too.
      - name: Run the cluster tests against the native programs
        env:
          VECTRON_BIN: ${{ github.workspace }}/artifacts/native
        run: |
          dotnet test tests/Vectron.PlacementDriver.Cluster.Tests --filter Cluster.Tests \
            --blame-hang-timeout 30m --blame-hang-dump-type none
      - name: Run the tests of vectron-worker-check against the native program
        env:
          VECTRON_BIN: ${{ github.workspace }}/artifacts/native
        run: |
          dotnet test tests/Vectron.PlacementDriver.WorkerCheck.Tests --filter WorkerCheck.Tests \
            --blame-hang-timeout 30m --blame-hang-dump-type none
      - if: failure()
        run: .ci/failures artifacts/test-results
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v6.0.0
        with:
          name: results-of-native-tests-${{ matrix.runner }}
          path: artifacts/test-results
      # .ci/image would replace the base images, but a hosted runner can pull the real ones.
      - name: Build the image, and start its programs
        if: ${{ !cancelled() }}
        run: |
          docker build --build-arg SourceRevisionId="$GITHUB_SHA" --build-arg TreatWarningsAsErrors=true \
            --tag vectron-placementdriver:now .
          .ci/check-image vectron-placementdriver:now

  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - name: Start the compose file with the real base images, stop the leader, and verify the cluster
        run: .ci/compose-demo --build
      - if: failure()
        run: docker compose --profile demo logs --no-color --tail 200
      - if: always()
        run: docker compose --profile demo down --volumes
