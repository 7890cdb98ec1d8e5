# A fourth worker leaves with its disk. A later worker at its address must get a new id, and must not be drained.
start_node node
await_ready localhost:8001
await_newest_level
as=simulator vectron-simulator simulate --workers 3 --beat 500ms --duration 10m >>simulator.log &
await_leaders simulator 16
as=worker vectron-pd-samples worker localhost:6001 >>worker.log &
await prints '4 up' vectron-pd status

example workers.md 'worker decommission 4'
stop worker

as=worker vectron-pd-samples worker localhost:6001 >>worker.log &
await prints '^ *5 .*localhost:9190.* up' vectron-pd workers
[[ $(vectron-pd workers) != *drain* ]]
