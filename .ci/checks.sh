# What .ci/run and .ci/release share. Source it in the repository's root, run checks with step, and end with report.
results=artifacts/test-results
logs=artifacts/checks
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1
# A merge is judged by the same cases every time. Only the nightly workflows try new seeds.
unset VECTRON_SEED
# Compilers and tests are short-lived, so the JIT optimizes only their hottest methods, as in tests/run.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000

# step NAME COMMAND...: runs one check. Checks run side by side, so each prints its output in one piece when it ends.
step() {
  local name=$1 log=$logs/${1//[^a-zA-Z]/-}.log began=$SECONDS
  shift
  printf -- '-> %s\n' "$name"
  "$@" >"$log" 2>&1 || { echo "$name" >>"$logs/failed"; printf '!! failed: %s\n' "$*" >>"$log"; }
  printf '%5d s to %4d s  %s\n' "$began" "$SECONDS" "$name" >>"$logs/times"
  { flock 9; printf '\n== %s\n' "$name"; cat "$log"; } 9>"$logs/lock"
}

# Runs a command at low priority, so that it does not slow the other checks. It needs its own compiler server, which inherits the priority.
spare() { SharedCompilationId=vectron-spare VSTEST_CONNECTION_TIMEOUT=900 nice -n 10 "$@"; }

# long_tests FILTER SUITE [COMMAND]: runs the long tests that match, optionally through a wrapper such as spare.
long_tests() {
  step "long tests: $2" "${@:3}" dotnet test "tests/Vectron.PlacementDriver.$2.Tests" --no-build \
    --filter "Category=Long$1" --blame-hang-timeout 30m --blame-hang-dump-type none \
    -- RunConfiguration.TreatNoTestsAsError=true
}

# build OPTION...: the long simulations run several times faster when they are optimized. They keep their assertions.
build() { dotnet build --no-restore -m:2 -p:Optimize=true -v quiet -clp:NoSummary "$@"; }

# Libraries behave differently when they detect a CI service, so the short tests get the variable of our workflow.
short_tests() { GITHUB_ACTIONS=true .ci/fresh-machine tests/run --no-build; }

# The native programs need a linker. Some tests are skipped without a browser, promtool, HAProxy, or the tools for partitions and clock jumps.
install_tools() {
  local missing=()
  command -v gcc >/dev/null || command -v clang >/dev/null || missing+=(gcc libc6-dev)
  command -v curl >/dev/null || missing+=(curl)
  command -v jq >/dev/null || missing+=(jq)
  command -v python3 >/dev/null || missing+=(python3)
  command -v chromium >/dev/null || missing+=(chromium)
  command -v promtool >/dev/null || missing+=(prometheus)
  [ -x /usr/sbin/haproxy ] || missing+=(haproxy)
  [ -x /usr/sbin/nft ] || missing+=(nftables)
  [ -x /usr/sbin/tc ] || [ -x /sbin/tc ] || missing+=(iproute2)
  [ -e "/usr/lib/$(uname -m)-linux-gnu/faketime/libfaketime.so.1" ] || missing+=(faketime)
  if [ ${#missing[@]} -gt 0 ] && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    echo "installing ${missing[*]}"
    apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
  fi

  # Debian packages neither of these. Without them, the manual's grpcurl example and the workflow are not checked.
  for tool in grpcurl actionlint; do
    if ! command -v $tool >/dev/null && command -v micromamba >/dev/null; then
      micromamba create -y -q -p "$PWD/artifacts/$tool" -c conda-forge $tool >/dev/null
    fi
  done
}
PATH=$PATH:$PWD/artifacts/grpcurl/bin:$PWD/artifacts/actionlint/bin

# Prints the times, the failures and the total. Fails if any test or check has failed.
report() {
  mapfile -t failed_checks <"$logs/failed"
  printf '\n== times\n'
  sort -n "$logs/times"
  echo "Finished in $SECONDS s."

  passed=0 failed=0 skipped=0
  while IFS= read -r trx; do
    counters=$(grep -o '<Counters [^>]*>' "$trx")
    value() { sed -n "s/.* $1=\"\([0-9]*\)\".*/\1/p" <<<"$counters"; }
    total=$(value total) executed=$(value executed) ok=$(value passed)
    passed=$((passed + ok))
    failed=$((failed + executed - ok))
    skipped=$((skipped + total - executed))
  done < <(find "$results" -name '*.trx' 2>/dev/null)

  [ "$passed" -gt 0 ] || failed_checks+=("no test ran")

  # The log is long and often truncated, so repeat the failures at its end.
  .ci/failures "$results"
  printf '\n%d checks failed\n' "${#failed_checks[@]}"
  for name in "${failed_checks[@]}"; do
    echo "  $name"
    tail -n 20 "$logs/${name//[^a-zA-Z]/-}.log" 2>/dev/null | cut -c 1-300 | sed 's/^/    /'
  done
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$failed" -eq 0 ] && [ ${#failed_checks[@]} -eq 0 ]
}

command -v dotnet >/dev/null || { echo "the .NET SDK of global.json is missing: install dotnet-sdk-10.0"; exit 1; }

rm -rf "$results" "$logs" && mkdir -p "$logs" && touch "$logs/failed"
