# A takeover without restarts. Three nodes stand in for the Go driver: an import uses only calls that both serve.
needs haproxy ss
printf '%s\n' '127.0.1.1 old1' '127.0.1.2 old2' '127.0.1.3 old3' >>"$SESSION/hosts"

# All hosts are this machine, and their services are plain processes.
ssh() {
  local host=$1
  case "${*:2}" in
    vectron-pd\ *) "${@:2}" ;;
    # A session has only one user, so HAProxy cannot switch to another.
    'sudo tee /etc/haproxy/haproxy.cfg') grep -vE '^ *(user|group) ' >"$host.cfg" ;;
    'sudo systemctl restart haproxy' | 'sudo systemctl enable --now haproxy')
      haproxy -db -f "$host.cfg" >>"proxy-$host.log" 2>&1 &
      echo $! >"proxy-$host.pid"
      ;;
    'sudo systemctl stop haproxy') stop "proxy-$host" ;;
    'sudo systemctl disable placementdriver' | 'sudo chmod a-x '*) ;;
    'sudo systemctl kill --signal KILL placementdriver') stop "$host" KILL && echo "$host" >>killed ;;
    *) echo "no stand-in for: ssh $*" >&2; return 1 ;;
  esac
}
sleep() { :; }

# Prints each shard's id and replicas.
placement() { vectron-pd shards --output json "$@" | tr -d ' \n' | grep -oP '"(shardId|replicas)":(\[.*?\]|"?\d+)'; }

start_node new
for id in 1 2 3; do
  start_node old$id -node-id $id -grpc-addr old$id:6001 -raft-addr old$id:7001 -http-addr old$id:8001 -insecure \
    -initial-members 1:old1:7001,2:old2:7001,3:old3:7001 -data-dir old$id -shards-per-collection 4
done
await_ready localhost:8001 old{1,2,3}:8001
as=workers vectron-simulator serve --address old1:6001,old2:6001,old3:6001 --workers 4 --vectors 200 >>workers.log &
await grep 'Serving for' workers.log
before=$(placement --address old1:6001)

example migration.md '--listen $host:6100'
example migration.md '--dry-run'
example migration.md '--listen $host:6001'
example migration.md 'systemctl disable'
example migration.md 'systemctl kill'
[ "$(xargs <killed)" = 'old2 old3 old1' ]

# A scrub is clean only if every worker has got the new epochs and still holds its vectors.
await vectron-pd scrub --all
example migration.md 'scrub --all'
example migration.md 'scheduling resume'
await prints '4 full' vectron-pd status
[ "$(placement)" = "$before" ]

# No worker has registered, and they reach the new node only through an old address.
history=$(vectron-pd history)
[[ $history == *'imported from'* && $history != *registered* ]]
await prints "pid=$(cat workers.pid)," ss -Htnp dst 127.0.1.0/24:6001
[[ $(ss -Htnp dst 127.0.0.1:6001 or dst '[::1]:6001') != *"pid=$(cat workers.pid),"* ]]
