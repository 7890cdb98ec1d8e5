# A scenario in real time. The limits let all replicas move in one round.
unset VECTRON_PD_UNHEALTHY_AFTER
start_node node
await_ready localhost:8001
vectron-pd settings set max_moves_per_leader=16 max_moves_per_worker=100
example try-it.md '--scenario'
