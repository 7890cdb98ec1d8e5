# The driver's part of the trial with real workers. The sample worker stands in for Vectron's,
# and vectron-pd for its gateway.
unset VECTRON_PD_SHARDS_PER_COLLECTION
export VECTRON_PD_FIRST_SHARD_ID=512345001
as=node example try-it.md '-replication-factor 1' >>node.log &
await prints '<title>' curl --silent --fail --location localhost:8001/

as=worker vectron-pd-samples worker localhost:6001 >>worker.log &
await prints '1 up' vectron-pd status
vectron-pd collections create products --dimension 3 --distance cosine --wait

# Only the page's replication factor lets a cluster with one worker be healthy.
await prints '^health +healthy' vectron-pd status
prints '^shards +1 \(1 full\)' vectron-pd status

# The sample worker has another port than Vectron's.
vectron-pd() { command vectron-pd "$@" | sed 's/localhost:9190/localhost:9090/'; }
example try-it.md 'route products chair'

# The page names this folder for a new start.
[ -d pd-data/first/node-1 ]
