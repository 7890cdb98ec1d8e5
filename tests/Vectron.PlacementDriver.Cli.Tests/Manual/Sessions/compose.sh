# The tour of the compose cluster.
needs haproxy
unset VECTRON_PD_UNHEALTHY_AFTER
docker compose up
await_ready pd{1,2,3}:8001
await prints ^pd vectron-pd leader --address pd:6001
docker compose up demo
await_leaders demo 96
example try-it.md 'export COMPOSE_PROFILES'
example roughly try-it.md '$ pd route'
await prints '112 full\); 0 without leader' pd status

# Move all replicas in one round, and none afterwards.
pd scheduling pause rebalance
pd settings set max_moves_per_leader=16 max_moves_per_worker=100
example roughly try-it.md 'worker drain 4'
example connect.md 'haproxy-config --address'
haproxy -c -f haproxy.cfg
grep -q '^ *user haproxy$' haproxy.cfg
pd leader transfer 2

# A person needs longer to type the next command than the nodes need for an election.
pd() {
  if [ "$1" = status ]; then await prints '^pd[13]:' pd leader && await_ready pd{1,3}:8001; fi
  docker compose exec -T pd1 vectron-pd "$@"
}
example roughly try-it.md 'pd leader'
await_ready pd2:8001

prints '^passed' example try-it.md 'docker compose stop demo'
