#!/usr/bin/env bash
# replay-coverage.sh [--no-build]: reports how much of StateMachine the replay of the recorded histories runs,
# including the long replays. A change to any other line passes the replay. The lines that never ran are listed in
# artifacts/replay-coverage/uncovered.txt.
set -euo pipefail
cd "$(dirname "$0")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_TieredPGO=0
suite=Vectron.PlacementDriver.Compatibility.Tests
results=artifacts/replay-coverage

# Files of StateMachine that do not count. Never add one that decides how an entry changes the state.
exclusions=(
  # Tables of texts. They count as covered as soon as they are loaded.
  'Messages/EnglishMessages*.cs' Legacy/Level1Messages.cs Messages/ForecastMessages.cs
  # Formats, and the errors for damaged bytes. Golden files and fuzzing guard them.
  'Serialization/*.cs'
  # A general collection, which has its own property tests.
  'State/IdDictionary*.cs'
  # Tell watchers what an entry changed. They are not part of the state.
  State/StateChanges.cs State/EntityChange.cs
  # Write the answer to a heartbeat, and say whether it needs an entry. Both run outside of any entry.
  Assignments/AssignmentList.cs Workers/Heartbeats/SteadyHeartbeat.cs
  # Applies a command to a copy of the state.
  Commands/CommandTrial.cs
)

case ${1:-} in
  # A CI build would hide the paths of the source files from coverlet.
  "") dotnet build "tests/$suite" -p:ContinuousIntegrationBuild=false -v quiet -clp:NoSummary ;;
  --no-build) ;;
  *) echo "usage: replay-coverage.sh [--no-build]" >&2; exit 2 ;;
esac
dotnet tool restore >/dev/null

# Coverlet rewrites the assembly, so it gets a copy.
rm -rf "$results" && mkdir -p "$results"
trap 'rm -rf "$results/bin"' EXIT
cp -R "tests/$suite/bin/Debug/net10.0" "$results/bin"

options=(--exclude-by-file '**/*.g.cs')
for pattern in "${exclusions[@]}"; do
  options+=(--exclude-by-file "**/*.StateMachine/$pattern")
done

# The test host writes its counts while it exits, so the runner must wait for that.
VSTEST_TESTHOST_SHUTDOWN_TIMEOUT=30000 dotnet coverlet "$results/bin/$suite.dll" \
  --target dotnet --targetargs "test $results/bin/$suite.dll --filter CommandHistoryTests" \
  --include '[Vectron.PlacementDriver.StateMachine]*' "${options[@]}" --single-hit --skipautoprops \
  --format lcov --output "$results/coverage.info" >"$results/log" 2>&1 || { cat "$results/log"; exit 1; }

awk -F '[:,]' -v list="$results/uncovered.txt" '
  function share(part, all) { return sprintf("%5d of %5d %5.1f %%", part, all, all ? 100 * part / all : 100) }
  function row(name) {
    return sprintf("%-24s lines %s   branches %s", name,
      share(covered["DA", name], total["DA", name]), share(covered["BRDA", name], total["BRDA", name]))
  }
  $1 == "SF" { file = $0; counts = sub(/.*\.StateMachine\//, "", file); folder = file; sub(/\/.*/, "", folder) }
  counts && ($1 == "DA" || $1 == "BRDA") {
    folders[folder]; total[$1, folder]++; total[$1, "total"]++
    if ($NF + 0 > 0) { covered[$1, folder]++; covered[$1, "total"]++ }
    else if ($1 == "DA") print file ":" $2 >list
  }
  END {
    if (!covered["DA", "total"]) { print "coverlet measured nothing" >"/dev/stderr"; exit 1 }
    for (folder in folders) print row(folder) | "sort"
    close("sort")
    print row("total")
  }' "$results/coverage.info"
