# An operator practises a repair with simulated workers, of which one has silently lost writes.
unset VECTRON_PD_UNHEALTHY_AFTER
start_node node -shards-per-collection 1
await_newest_level
as=workers extra='--vectors 200 --dimension 4' example try-it.md '--damage inserts' >>workers.log &
await grep 'Serving for' workers.log
await prints 'vectron-pd repair docs' vectron-pd scrub docs
await prints 'a scrub afterwards was clean' vectron-pd repair docs --wait --yes
vectron-pd scrub docs
