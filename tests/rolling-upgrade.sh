#!/usr/bin/env bash
# rolling-upgrade.sh [RELEASE]: replaces the nodes of a cluster of a released program by those of this work tree, back, and again,
# while workers, clients and watchers are busy. RELEASE is a commit from tests/released-commits; the default is the newest.
set -euo pipefail
cd "$(dirname "$0")/.."
VECTRON_RELEASE=$(tests/released.sh commit "${1:-}")
export VECTRON_RELEASE
dotnet test tests/Vectron.PlacementDriver.Compatibility.Tests --filter RollingUpgradeTests --logger 'console;verbosity=normal'
