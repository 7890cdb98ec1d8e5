# A fourth worker leaves with its disk. A later worker at its address must get a new id, and must not be drained.
start_node node
await_ready localhost:8001
as=simulator vectron-simulator simulate --workers 3 --beat 500ms --duration 10m >>simulator.log &
await_leaders simulator 16
as=worker vectron-pd-samples worker localhost:6001 >>worker.log &
await prints '4 up' vectron-pd status

# The manual has a comment where the worker stops.
vectron-pd() {
  if [ "$2" = remove ]; then stop worker; fi
  command vectron-pd "$@"
}
example workers.md 'worker drain 4'
unset -f vectron-pd

as=worker vectron-pd-samples worker localhost:6001 >>worker.log &
await prints '^ *5 .*localhost:9190.* up' vectron-pd workers
[[ $(vectron-pd workers) != *drain* ]]
