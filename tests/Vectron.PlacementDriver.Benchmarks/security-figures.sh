#!/usr/bin/env bash
# Measures certificate rotation under load, and each kind of HTTP abuse in the tests.
# security-figures.sh [rotation|abuse|all] [ROTATIONS] [SECONDS]. The defaults are 30 rotations and 10 s for each kind of
# abuse, which takes about five minutes. Run it on an idle machine, because it compares latencies.
set -euo pipefail
cd "$(dirname "$0")/../.."
what=${1:-all} rotations=${2:-30} seconds=${3:-10}
dotnet build -c Release -v quiet -clp:NoSummary tests/Vectron.PlacementDriver.Benchmarks
benchmarks=tests/Vectron.PlacementDriver.Benchmarks/bin/Release/net10.0/Vectron.PlacementDriver.Benchmarks.dll
case $what in rotation|all) dotnet "$benchmarks" rotation "$rotations" ;; esac
case $what in abuse|all) dotnet "$benchmarks" abuse "$seconds" ;; esac
