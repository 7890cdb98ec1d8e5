# Sourced by .ci/compose as its last part. Runs the Compose commands of docs/container-recovery.md twice on a new
# cluster. The second restore finds the files of the first, and must not lose what was created in between.
say "restored twice, with the manual's commands"
$compose --profile demo --profile monitoring down --volumes --timeout 1 >"$work/down.log" 2>&1 ||
  fail "$(<"$work/down.log")"
page=$PWD/docs/container-recovery.md
export COMPOSE_FILE=$PWD/docker-compose.yml
mkdir "$work/operator"
cd "$work/operator"

# Debian's Compose is a program of its own, and has no cp. Compose's cp follows the same rules as Docker's.
docker() {
  case "$1 $2" in
    "compose cp") $docker cp "vectron-check_${3/:/_1:}" "$4" ;;
    "compose "*) $compose "${@:2}" ;;
    *) $docker "$@" ;;
  esac
}

# The manual's loop has no time limit.
sleep() {
  [ $SECONDS -lt $deadline ] || fail "the manual's commands take too long"
  command sleep "$@"
}
deadline=$((SECONDS + 900))

follow_step() { # NUMBER
  local commands
  commands=$(sed -n '/^## Compose/,/^## Kubernetes/p' "$page" |
    awk -v step="$1" '/```/ { fences++; next } fences == 2 * step - 1')
  [ -n "$commands" ] || fail "the manual has no step $1"
  eval "$commands" </dev/null
}
pd() { $docker exec vectron-check_pd1_1 vectron-pd "$@" --timeout 1m; }
has_full_shards() {
  curl --noproxy '*' --silent --max-time 3 localhost:8001/metrics |
    grep "^vectron_pd_shards_redundancy{.*level=\"full\"} $1\$"
}

start pd "${nodes[@]}"
until_true 120 "every node is ready" all_ready
until_true 60 "the proxy answers" pd workers --address pd:6001
$docker run --detach --name workers --network vectron-check_default --no-healthcheck --entrypoint vectron-simulator \
  vectron-placementdriver simulate --address pd:6001 --workers 3 --collections 1 --beat 1s --duration 1h >/dev/null
until_true 120 "three workers run a collection" has_full_shards 16

# The manual has its own variable "nodes".
unset nodes
eval "$(grep -o 'nodes="[^`]*' "$page" | sed 's/vectron_/vectron-check_/g')"

for round in 1 2; do
  pd collections create "before-$round" --dimension 4 --shards 1
  until_true 60 "the workers run the new collection" has_full_shards $((16 + round))
  last_cluster=$(pd status | sed -n 's/^cluster .*(\(.*\))$/\1/p')

  # The simulator would take the answers of the empty nodes for violations of the contract.
  $docker pause workers >/dev/null
  follow_step 1
  if [ $round = 2 ]; then
    follow_step 2 >"$work/choice.log" 2>&1 && fail "a backup was chosen among those of two clusters"
    grep -- 'with --cluster' "$work/choice.log" || fail "$(<"$work/choice.log")"
    cluster=$last_cluster
  fi
  follow_step 2
  [[ $newest == "$incident/$incident-salvaged-"* ]] || fail "restore $round chose $newest, not the data just salvaged"
  follow_step 3
  follow_step 4
  $docker unpause workers >/dev/null
  until_true 60 "the workers have reported" pd freeze leave --dry-run
  follow_step 5
  until_true 60 "restore $round has brought back every collection" has_full_shards $((16 + round))
done

pd collections create after --dimension 4 --shards 1
until_true 60 "the workers still follow their lists" has_full_shards 19
$docker rm --force workers >/dev/null
