# Calls with grpcurl, which also registers workers that have zones and capabilities.
needs grpcurl
start_node node
await_ready localhost:8001
await_newest_level

call() { grpcurl -plaintext -d "$2" localhost:6001 "vectron.placementdriver.v1.PlacementService/$1"; }

# add_worker ID ZONE
add_worker() {
  call RegisterWorker '{"grpc_address": "10.0.0.'$1':9190", "raft_address": "10.0.0.'$1':9191", "zone": "'$2'", "capabilities": ["write", "gpu"]}'
  call Heartbeat '{"worker_id": "'$1'"}'
}

add_worker 1 a
add_worker 2 b
add_worker 3 c
example api.md '/CreateCollection'
call Heartbeat '{"worker_id": "1"}' | sed 's/\\"/"/g' | grep -oP '\{"shard_info":\{"shard_id":2,.*?"bootstrap":\w+\}' | sed 's/.*/[&]/' |
  shows worker.md 'shard_info'

for id in 4 5 6; do add_worker $id a; done
example placement.md 'collections create products'
example placement.md 'placement set products'
example api.md '/CreateCustomCollection'
stop node

vectron-pd certs create-ca
vectron-pd certs create-node 1 localhost
vectron-pd certs create-operator anna
start_node secure -data-dir secure -tls-ca tls/ca.pem -tls-cert tls/node-1.pem -tls-key tls/node-1.pem
await_ready localhost:8001
example api.md '/DescribeCaller'
