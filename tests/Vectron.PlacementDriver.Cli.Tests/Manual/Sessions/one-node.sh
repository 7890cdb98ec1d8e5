# The first steps with one node, and what its data directory then holds.
as=node example try-it.md '-shards-per-collection 16' >>node.log &
await_newest_level
http_proxy=http://127.0.0.1:9 example try-it.md 'Cli -c Release -- status'
example command-line.md 'completion bash'

as=simulator extra='--beat 500ms' example try-it.md '--workers 5' &
simulation=$!
await_leaders simulator 32
prints '^0 of 1000 local lookups differ' example dotnet.md 'gateway localhost:6001'
example try-it.md 'alias vectron-pd'
stop simulator
wait $simulation

stop node
prints '^\+ .*"appliedIndex":9' vectron-placementdriver diff pd-data 8 9
vectron-placementdriver inspect pd-data 8
vectron-placementdriver dump pd-data 8 >dump.jsonl
