# The first steps with one node, and what its data directory then holds.
as=node example getting-started.md 'dotnet run --project src/Vectron.PlacementDriver.Server' >>node.log &
await_newest_level
http_proxy=http://127.0.0.1:9 example getting-started.md 'Cli -c Release -- status'
example command-line.md 'completion bash'

as=simulator extra='--beat 500ms' example getting-started.md '--workers 5' &
simulation=$!
await_leaders simulator 32
prints '^0 of 1000 local lookups differ' example api.md 'gateway localhost:6001'
example getting-started.md 'alias vectron-pd'
stop simulator
wait $simulation

stop node
prints '^\+ .*"appliedIndex":9' vectron-placementdriver diff pd-data 8 9
vectron-placementdriver inspect pd-data 8
vectron-placementdriver dump pd-data 8 >dump.jsonl
