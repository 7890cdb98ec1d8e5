# Sourced by .ci/compose as its last part. Runs the Compose commands of docs/start/containers.md twice on a new
# cluster. The second restore finds the files of the first, and must not lose what was created in between.
# Before it, TLS is turned on with the commands of docs/start/try-it.md.
say "restored twice, with the manual's commands"
$compose --profile demo --profile monitoring down --volumes --timeout 1 >"$work/down.log" 2>&1 ||
  fail "$(<"$work/down.log")"

# The manual's commands write files beside the compose file.
mkdir "$work/operator"
cp docker-compose.yml "$work/operator"
ln -s "$PWD/docs" "$PWD/src" "$work/operator"
cd "$work/operator"

# Debian's Compose is a program of its own, and has no cp. Compose's cp follows the same rules as Docker's.
docker() {
  case "$1 $2" in
    "compose cp") $docker cp "vectron-check_${3/:/_1:}" "$4" ;;
    "compose up") set -- "${@/#--build/--no-build}" && $compose "${@:2}" ;;
    "compose "*) $compose "${@:2}" ;;
    *) $docker "$@" ;;
  esac
}

sudo() { "$@"; }

# The manual's loops have no time limit.
sleep() {
  [ $SECONDS -lt $deadline ] || fail "the manual's commands take too long"
  command sleep "$@"
}
deadline=$((SECONDS + 900))

# Prints the first fenced block of a page that contains a text.
block() { # PAGE TEXT
  awk -v text="$2" '
    /```/ && index(lines, text) { printf "%s", lines; found = 1; exit }
    /```/ { inside = !inside; lines = ""; next }
    inside { lines = lines $0 "\n" }
    END { exit !found }' docs/*/"$1"
}
follow() { # PAGE TEXT
  local commands
  commands=$(block "$@") || fail "$1 has no block with '$2'"
  eval "$commands" </dev/null
}
in_container() { $docker exec "vectron-check_$1_1" vectron-pd "${@:2}" --timeout 1m; } # SERVICE ARGUMENT...
as_operator() { pd "$@" --timeout 1m </dev/null; }
metrics=(localhost:8001/metrics)
has_full_shards() {
  curl --noproxy '*' --silent --max-time 3 "${metrics[@]}" |
    grep "^vectron_pd_shards_redundancy{.*level=\"full\"} $1\$"
}

image_of() { sed -n "s|.*image: \($1:.*\)|\1|p" docker-compose.yml; }
start_container() { $docker run --detach --network vectron-check_default --no-healthcheck --name "$@" >/dev/null; }

write_worker_proxy() { # OPTION...
  in_container pd1 haproxy-config --for worker --listen 0.0.0.0:6000 "$@" >proxy/haproxy.cfg
}
worker_is_up() { in_container pd1 workers | grep ' up ' | grep -v suspect; }

turn_tls_on() {
  say "TLS is turned on"
  follow installation.md 'docker run'
  follow try-it.md 'pd localhost'
  follow secure-cluster.md 'create-token'
  follow try-it.md 'tls/scrub'
  follow try-it.md 'compose-tls.yml'
  vectron-pd certs create-worker worker-1.seed-1.simulated:7201
  vectron-pd certs create-viewer prometheus
  metrics=(--cacert tls/ca.pem --cert tls/viewer-prometheus.pem https://localhost:8001/metrics)

  install -m 644 tls/worker-worker-1.*.pem proxy/proxy.pem
  install -m 644 tls/ca.pem proxy
  until_true 60 "the worker's proxy has a configuration with TLS" \
    write_worker_proxy --proxy-cert /usr/local/etc/haproxy/proxy.pem --proxy-ca /usr/local/etc/haproxy/ca.pem
  $docker restart --time 0 worker-proxy >/dev/null

  { echo 'global: {scrape_interval: 5s}'; block secure-cluster.md scrape_configs; } |
    sed 's/\.example\.com//g' >tls/prometheus.yml
  start_container tls-prometheus --volume "$PWD/tls:/tls:ro" --publish 127.0.0.1:9090:9090 \
    "$(image_of prom/prometheus)" --config.file=/tls/prometheus.yml

  vectron-pd access create-token viewer tom --overwrite
  follow try-it.md 'tls/scrub'
  for port in 8001 8002 8003; do
    until_true 60 "a new token opens the web page on port $port" curl --silent --fail --max-time 3 \
      --cacert tls/ca.pem --user "tom:$(<tls/viewer-tom.token)" "https://localhost:$port/ui/"
  done
  until_true 60 "the scrubber has its certificate" in_container scrub workers
  until_true 60 "the shared proxy passes TLS through" in_container pd1 workers --address pd:6001
  until_true 60 "Prometheus scrapes three nodes with the manual's job" scraped

  # Each of the shared proxy's checks now costs a handshake, which can starve the nodes on a busy machine.
  $docker rm --force tls-prometheus vectron-check_pd_1 >/dev/null
}

start pd "${nodes[@]}"
until_true 120 "every node is ready" all_ready

# With TLS, a proxy has the identity of one worker. The simulator dials one proxy, so it plays one worker.
in_container pd1 settings set replication_factor=1 --yes
install -D -m 644 /dev/null proxy/haproxy.cfg
until_true 60 "the worker's proxy has a configuration" write_worker_proxy
start_container worker-proxy --volume "$PWD/proxy:/usr/local/etc/haproxy:ro" "$(image_of haproxy)"
until_true 60 "the proxy answers" in_container pd1 workers --address worker-proxy:6000
start_container worker --entrypoint vectron-simulator vectron-placementdriver \
  simulate --address worker-proxy:6000 --workers 1 --collections 1 --beat 1s --duration 1h
until_true 120 "the worker runs a collection" has_full_shards 1

# The manual has its own variable "nodes".
unset nodes
page=containers.md
eval "$(grep -o 'nodes="[^`]*' docs/*/$page | sed 's/vectron_/vectron-check_/g')"
follow $page '--no-deps cli'

for round in 1 2; do
  [ $round = 1 ] || turn_tls_on
  until_true 60 "the worker is up" worker_is_up
  as_operator collections create "before-$round" --dimension 4 --shards 1
  until_true 60 "the worker runs the new collection" has_full_shards $((1 + round))
  last_cluster=$(in_container pd1 status | sed -n 's/^cluster .*(\(.*\))$/\1/p')

  # The simulator would take the answers of the empty nodes for violations of the contract.
  $docker pause worker >/dev/null
  follow $page salvage
  if [ $round = 2 ]; then
    follow $page list_backups >"$work/choice.log" 2>&1 && fail "a backup was chosen among those of two clusters"
    grep -- 'with --cluster' "$work/choice.log" || fail "$(<"$work/choice.log")"
    cluster=$last_cluster
  fi
  follow $page list_backups
  [[ $newest == "$incident/$incident-salvaged-"* ]] || fail "restore $round chose $newest, not the data just salvaged"
  follow $page 'docker volume rm'
  follow $page 'pd restore'
  $docker unpause worker >/dev/null
  until_true 60 "the worker has reported" as_operator freeze leave --dry-run
  follow $page 'pd freeze leave'
  until_true 60 "restore $round has brought back every collection" has_full_shards $((1 + round))
done

as_operator collections create after --dimension 4 --shards 1
until_true 60 "the worker still follows its list" has_full_shards 4
$docker rm --force worker worker-proxy >/dev/null
