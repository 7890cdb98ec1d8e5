#!/usr/bin/env bash
# rolling-upgrade.sh [RELEASE]: upgrades a cluster from a release to this work tree's build, rolls it back and upgrades it
# again, while workers, clients and watchers are active. RELEASE is a commit of level 13 or higher from
# tests/released-commits (default: the newest).
set -euo pipefail
cd "$(dirname "$0")/../.."
VECTRON_RELEASE=$(tests/scripts/released.sh commit "${1:-}")
export VECTRON_RELEASE
[ "$(tests/scripts/released.sh level "$VECTRON_RELEASE")" -ge 13 ] ||
  { echo "$VECTRON_RELEASE is below feature level 13, where rolling upgrades start" >&2; exit 2; }
dotnet test tests/Vectron.PlacementDriver.Compatibility.Tests --filter RollingUpgradeTests --logger 'console;verbosity=normal'
