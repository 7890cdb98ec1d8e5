# Questions about placement.
start_node node
await_ready localhost:8001
await_newest_level
as=simulator vectron-simulator simulate --workers 5 --beat 500ms --duration 10m >/dev/null &
await_leaders simulator 16
await prints '16 full' vectron-pd status

exits=7 example workers.md 'can-stop 1 2'
example command-line.md 'worker drain 4 --dry-run'
prints ' moves: 10 drain' vectron-pd plan --drain 1

# With one move in all, shard 1 reaches the limit. Paused workers keep that move in its first phase.
vectron-pd settings set max_moves=1 --yes
vectron-pd worker drain 1 --yes
plan=$(vectron-pd plan --output json | grep -oP '"hash": *"\K\w+')
send STOP simulator
vectron-pd plan apply "$plan" --yes
example roughly placement.md 'explain 1 --worker 4'
prints '1 move in progress' vectron-pd moves
