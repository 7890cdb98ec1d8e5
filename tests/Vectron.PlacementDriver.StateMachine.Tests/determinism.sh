#!/usr/bin/env bash
# determinism.sh [COMMANDS]: applies the same random commands (default: 1,000,000) in processes that differ in time zone,
# language, garbage collector and JIT settings, and compares the state hashes. It does not vary the clock, because test
# hosts do not start under libfaketime. Instead, BannedSymbols.txt makes reading the clock a build error.
set -euo pipefail
cd "$(dirname "$0")"
export VECTRON_COMMANDS=${1:-1000000}
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
run() { # NAME VARIABLE=VALUE...
  local name=$1; shift
  env "$@" VECTRON_HASH_FILE="$out/$name" dotnet test --no-build -v quiet --filter 'FullyQualifiedName~LongHistoryTests' >"$out/$name.log" 2>&1 \
    || { cat "$out/$name.log"; exit 1; }
  echo "$(cat "$out/$name")  $name ($*)"
}
run baseline TZ=UTC LANG=C
run other-locale TZ=Pacific/Kiritimati LANG=tr_TR.UTF-8 LC_ALL=tr_TR.UTF-8
run server-gc TZ=America/St_Johns LANG=ar_SA.UTF-8 DOTNET_gcServer=1 DOTNET_TieredCompilation=0
run other-jit TZ=Asia/Kathmandu LANG=de_DE.UTF-8 DOTNET_TC_QuickJitForLoops=1 DOTNET_TieredPGO=0 DOTNET_EnableHWIntrinsic=0
distinct_hashes=$(find "$out" -type f ! -name '*.log' -exec cat {} + -exec echo \; | sort -u | grep -c .)
[ "$distinct_hashes" = 1 ] && echo "$VECTRON_COMMANDS commands: all hashes equal" || { echo "hashes differ"; exit 1; }
