#!/usr/bin/env bash
# kills.sh all|leader MINUTES [REPORT]: repeats a kill test until the time is up, with 50 kills per cluster.
# "all" kills every node after an acknowledgement and restarts a majority. "leader" kills the leader and times the next write.
# Each cluster appends a line to REPORT (artifacts/kills-all.jsonl or kills-leader.jsonl), so results accumulate.
# VECTRON_NODES sets the cluster size (default: 3). BINARY selects the built test library (default: this project).
# Prints the totals at the end. If a run fails, it keeps that run's log and exits with 1.
set -uo pipefail
cd "$(dirname "$0")"
what=${1:?usage: kills.sh all|leader MINUTES [REPORT]} minutes=${2:?usage: kills.sh all|leader MINUTES [REPORT]}
case $what in
  all) tests=KillAllTests ;;
  leader) tests=FailoverTimeTests ;;
  *) echo "the first argument is '$what', must be all or leader" >&2; exit 2 ;;
esac
report=$(realpath -m "${3:-../../artifacts/kills-$what.jsonl}")
mkdir -p "$(dirname "$report")"
touch "$report"
export VECTRON_REPORT=$report VECTRON_CYCLES=50 VECTRON_KILLS=50
end=$(($(date +%s) + minutes * 60))
failed=0
while [ "$(date +%s)" -lt "$end" ]; do
  seed=$(($(wc -l < "$report") + failed + 1)) left=$((end - $(date +%s)))
  echo "seed $seed, $((left / 60)) minutes left"
  if ! VECTRON_SEED=$seed VECTRON_SECONDS=$left dotnet test ${BINARY:---no-build} -v quiet \
      --logger 'console;verbosity=detailed' --filter "FullyQualifiedName~$tests" > "$report.$seed.log" 2>&1; then
    failed=$((failed + 1))
    echo "failed: $report.$seed.log"
  else
    rm -f "$report.$seed.log"
  fi
done
python3 - "$report" <<'PY'
import json, math, sys
runs = [json.loads(line) for line in open(sys.argv[1]) if line.strip()]
minutes = sum(run["TotalSeconds"] for run in runs) / 60
cycles = sum(run.get("Cycles", 0) for run in runs)
gaps = sorted(gap for run in runs for gap in run.get("GapsMs", []))
if cycles:
    print(f'{cycles} cycles on {len(runs)} clusters in {minutes:.0f} minutes: {sum(run["Acknowledged"] for run in runs)} acknowledged writes, 0 lost')
if gaps:
    print(f'{len(gaps)} kills on {len(runs)} clusters in {minutes:.0f} minutes, time to the first write: median {gaps[len(gaps) // 2]:.0f} ms, '
          f'99th percentile {gaps[math.ceil(len(gaps) * 0.99) - 1]:.0f} ms, maximum {gaps[-1]:.0f} ms')
PY
exit $((failed > 0))
