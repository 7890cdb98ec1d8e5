# The demo: alone, beside a user's node, beside another demo, and when it is stopped or fails.
needs pgrep ss
export TMPDIR=$SESSION/tmp
mkdir "$TMPDIR"

# As on a terminal, each job gets a process group and accepts Ctrl-C.
set -m

demo_nodes() { pgrep -f -- "-node-id ${1:-.} .*-data-dir $TMPDIR"; }
has_no_nodes() { ! demo_nodes; }
has_left_nothing() { has_no_nodes && ! ls -A "$TMPDIR" | grep .; }

# exits_with CODE COMMAND...
exits_with() {
  local code=0
  "${@:2}" || code=$?
  [ $code = "$1" ] || { echo "'${*:2}' exited with $code instead of $1"; return 1; }
}

# start_demo NAME: returns while its nodes are starting.
start_demo() {
  as=$1 vectron-pd-demo --keep >>"$1.log" &
  await demo_nodes 3
}

echo 'It takes the usual ports, and prints what the README shows.'
example roughly README.md 'PlacementDriver.Demo'
grep '127.0.0.1:6001, 127.0.0.1:6002, 127.0.0.1:6003' "$SESSION"/*.out
grep 'is marked: it lacks 1 of' "$SESSION"/*.out
grep 'a new scrub is clean' "$SESSION"/*.out
has_left_nothing

echo 'It explains wrong input.'
exits_with 2 vectron-pd-demo --kep
prints "argument '--kep'" vectron-pd-demo --kep
TMPDIR=$SESSION/missing prints 'cannot create a folder in .*/missing' vectron-pd-demo

echo 'A signal during the start is no failure.'
for signal in INT TERM HUP; do
  start_demo stopped
  kill -$signal -- -$!
  wait $!
  has_left_nothing
done

echo 'If a node dies, it names the cause and keeps the logs.'
start_demo failed
kill -KILL "$(demo_nodes 2)"
exits_with 1 wait $!
grep 'node 2 exited with code 137' failed.log
ls "$(sed -n 's/.*Their logs are in //p' failed.log)"/node-{1,2,3}.log
has_no_nodes

echo 'Its nodes end even if it is killed.'
start_demo killed
send KILL killed
await has_no_nodes
rm -r "$TMPDIR"/vectron-demo-*

echo "Two demos run beside a user's node, and ignore the user's variables. One of them writes to a closed pipe."
start_node own
await_newest_level

# While the node is paused, every connection to it stays in the queue of its listener.
send STOP own
with_own_variables() {
  VECTRON_PD_ADDRESS=localhost:6001 VECTRON_PD_TLS_CA=missing.pem VECTRON_DEFAULT_SHARDS=2 \
    http_proxy=http://localhost:8001 ALL_PROXY=http://localhost:8001 "$@"
}
(with_own_variables vectron-pd-demo | head -n 1) &
piped=$!
as=kept with_own_variables example try-it.md '-- --keep' >>kept.log &
kept=$!
wait $piped
await grep 'Press Ctrl-C' kept.log
grep '16 shards' kept.log
exits_with 1 grep -s 'Check the settings' "$TMPDIR"/vectron-demo-*/node-1.log

echo 'The page and the commands work as printed.'
run_printed() { PATH=$(dirname "$DOTNET"):$PATH with_own_variables sh -c "$(grep "vectron-pd.dll.* $1" kept.log)"; }
prints '<title>' curl --silent --fail --location "$(grep -o 'http://[^ ]*' kept.log)"
await prints '^health +healthy' run_printed status
await run_printed shards
send TERM kept
wait $kept
has_left_nothing

echo "Nobody has connected to the user's node."
queues=$(ss --listening --tcp --numeric | awk '$4 ~ /:[678]001$/ { print $2 }' | sort -u)
[ "$queues" = 0 ]
send CONT own
await prints '^workers +0' vectron-pd status
