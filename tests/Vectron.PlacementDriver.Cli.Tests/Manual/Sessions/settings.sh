# Settings of a node and of the cluster, scheduled backups, and the sample worker.
unset VECTRON_PD_ELECTION_TIMEOUT_{MIN,MAX}
exits=2 example configuration.md '-heartbeat-interval 2s'

VECTRON_PD_BACKUP_DIR=backups VECTRON_PD_DATADIR=data start_node node -backup-interval 1s
await_newest_level
await grep 'Check the settings.*did you mean VECTRON_PD_DATA_DIR' node.log
example configuration.md 'settings set'

as=worker example worker.md 'worker localhost:6001' >>worker.log &
await prints '1 up' vectron-pd status
vectron-pd collections create docs --dimension 4 --replication-factor 1
await grep 'now hosting: shard 1 of docs' worker.log

await compgen -G 'backups/*.jsonl'
basename "$(vectron-pd backup list backups --newest)" | shows roughly backups.md '-cluster-1-'

# The flag that keeps a downgrade possible. The manual leaves out the node's other flags.
stop node
vectron-placementdriver() { command vectron-placementdriver "${@/…/-data-dir=held-back}"; }
as=node example upgrading.md '-max-feature-level 13' >>node.log &
await prints 'feature level 13' vectron-pd status
