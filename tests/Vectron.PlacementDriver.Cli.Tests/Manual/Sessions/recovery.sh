# Simulated workers fill three nodes. They are backed up, lose their majority, and are restored into a new cluster.
for id in 1 2 3; do
  start_node node$id -node-id $id -grpc-addr localhost:600$id -raft-addr localhost:700$id -http-addr localhost:800$id \
    -initial-members 1:localhost:7001,2:localhost:7002,3:localhost:7003
done
await_ready localhost:800{1,2,3}
as=simulator vectron-simulator simulate --address localhost:6001,localhost:6002,localhost:6003 --workers 4 --beat 500ms --duration 10m >>simulator.log &
await_leaders simulator 16
stop simulator
example backups.md 'backup check saved.jsonl'

stop node3
await_ready localhost:8001
example disasters.md 'third.jsonl'
prints 'Nothing was written' vectron-placementdriver salvage pd-data/node-3 salvaged.jsonl

stop node2
cli_timeout=10s
await prints 'no leader' vectron-pd status
exits=3 example disasters.md 'status --address localhost:6001'

cli_timeout=1m
stop node1 KILL
start_node new -cluster-id 2 -data-dir new
await_ready localhost:8001
await_newest_level
prints 'The cluster is frozen' vectron-pd restore third.jsonl --yes
