# Workers that behave like Vectron's own. One has missed writes, and another is restarted.
start_node node -shards-per-collection 2
await_newest_level
as=workers extra='--vectors 1000 --dimension 4' example try-it.md 'serve --outage' >>workers.log &
await grep 'Serving for' workers.log
await vectron-pd can-stop 2
exits=7 example roughly scrub.md 'scrub docs'

# Do not wait 50 s for gateways.
vectron-pd() {
  if [[ $* == *'15m --wait' ]]; then command vectron-pd "$@" --route-ttl 1s; else command vectron-pd "$@"; fi
}
example workers.md 'worker maintenance 2 15m'
