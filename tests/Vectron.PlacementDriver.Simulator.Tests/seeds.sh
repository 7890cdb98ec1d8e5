#!/usr/bin/env bash
# seeds.sh FIRST LAST [REPORT]: runs random scenarios in virtual time, in batches of 200 seeds. Each batch adds a line to
# REPORT (default: artifacts/seeds.jsonl). Later runs skip batches that passed. A failed batch's output is kept next to REPORT.
# BINARY selects the built test library (default: this project, in Release). Prints the totals, and exits with 1 on failure.
set -uo pipefail
cd "$(dirname "$0")"
first=${1:?usage: seeds.sh FIRST LAST [REPORT]} last=${2:?usage: seeds.sh FIRST LAST [REPORT]}
report=$(realpath -m "${3:-../../artifacts/seeds.jsonl}")
mkdir -p "$(dirname "$report")"
touch "$report"
batch=200 # Each batch is a new process, which spends ten seconds on JIT compilation.
for ((from = first; from <= last; from += batch)); do
  to=$((from + batch <= last ? from + batch - 1 : last))
  grep -q "\"First\":$from,\"Last\":$to,.*\"Failed\":\[\]" "$report" && continue
  began=$(date +%s)
  log=$report.$from.log
  failed=
  if VECTRON_PD_SCENARIO_SEEDS=$from-$to dotnet test ${BINARY:---no-build -c Release} \
      --filter 'FullyQualifiedName~RandomScenarioTests.Play_Many' > "$log" 2>&1; then
    rm -f "$log"
  else
    failed=$(grep -oE '^ *(Expected .* because )?seed [0-9]+:' "$log" | grep -oE '[0-9]+' | sort -nu | paste -sd,)
    failed=${failed:-null}
  fi
  echo "{\"First\":$from,\"Last\":$to,\"Seconds\":$(($(date +%s) - began)),\"Failed\":[$failed]}" | tee -a "$report"
done
python3 - "$report" <<'PY'
import json, sys
newest = {(r["First"], r["Last"]): r for r in map(json.loads, filter(str.strip, open(sys.argv[1])))}
failed = sorted(seed or 0 for run in newest.values() for seed in run["Failed"])
print(f'{sum(r["Last"] - r["First"] + 1 for r in newest.values())} seeds in {sum(r["Seconds"] for r in newest.values())} s, '
      f'{len(failed)} failed: {failed}')
sys.exit(bool(failed))
PY
