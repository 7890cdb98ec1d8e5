#!/usr/bin/env bash
# record-clusters.sh: records Golden/clusters of Compatibility.Tests again, with the released programs that
# ClusterRecorder names. It builds those that are not in artifacts/released yet.
set -euo pipefail
cd "$(dirname "$0")/../.."
tests=tests/Vectron.PlacementDriver.Compatibility.Tests
VECTRON_GOLDEN_DIR=$PWD/$tests/Golden dotnet test "$tests" --filter ClusterRecorder
