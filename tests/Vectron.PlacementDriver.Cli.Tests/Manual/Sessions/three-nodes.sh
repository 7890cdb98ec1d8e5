# Three nodes on one machine. One loses its data directory, and a fourth is added.
example try-it.md 'MEMBERS='
for id in 1 2 3; do as=node$id node $id >>node$id.log & done
await_ready localhost:800{1,2,3}

as=simulator extra='--beat 500ms' example try-it.md '--address localhost:6001,' &
simulation=$!
await_leaders simulator 16
stop simulator
wait $simulation

stop node2
rm -r pd-data/three/node-2
as=node2 node 2 >>node2.log &
await grep 'was admitted with incarnation' node{1,3}.log
message=$(sed -n 's/.*\(Node 2 was admitted.*\)/\1/p' node{1,3}.log | tail -n 1)

# The manual's incarnation is an example, so replace it with the real one. On a slow machine, the leader may be readmitting the node itself.
incarnation=${message##* }
vectron-pd() { await command vectron-pd "${@/#4b273b5f*/$incarnation}"; }
example disasters.md 'members readmit'
unset -f vectron-pd
await_ready localhost:8002
await vectron-placementdriver readmit -grpc-addr localhost:6001 2 "$incarnation"

start_node node4 -node-id 4 -grpc-addr pd4:6001 -raft-addr pd4:7001 -http-addr pd4:8001 -insecure \
  -initial-members 1:localhost:7001,2:localhost:7002,4:pd4:7001
await curl --silent --fail pd4:8001/healthz
example nodes.md 'members add 4'
