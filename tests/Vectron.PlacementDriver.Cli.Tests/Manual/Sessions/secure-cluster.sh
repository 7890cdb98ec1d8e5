# Three hosts with TLS, three workers and a gateway behind real proxies: faults, a renewal, a new authority, and the way
# back and forth. Each host is a directory that stands for its root, and has its own loopback address.
needs haproxy openssl pgrep
nodes=(pd1 pd2 pd3) workers=(w1 w2 w3) clients=(w1 w2 w3 edge)
for n in 1 2 3; do echo "127.0.1.$n pd$n.example.com"; echo "127.0.2.$n w$n"; done >>"$SESSION/hosts"
echo '127.0.2.4 edge' >>"$SESSION/hosts"
for host in "${clients[@]}"; do mkdir -p "$host/etc/haproxy"; done
mkdir "${nodes[@]}"
install_program plain-client "$ASSEMBLIES/Vectron.PlacementDriver.Cli.Tests.dll"
deploy=$REPOSITORY/docs/deploy
without_tls=(--unset=VECTRON_PD_TLS_{CA,CERT,KEY})

# An election during the renewal would fail heartbeats, so a busy machine must not cause one.
export VECTRON_PD_ELECTION_TIMEOUT_MIN=4s VECTRON_PD_ELECTION_TIMEOUT_MAX=6s

step() { echo "--- $* ($SECONDS s)"; }

# The session has only one user.
sudo() {
  local words=("${@/#10001/0}")
  "${words[@]/#\/etc/$host/etc}"
}

# Prints the variables of a service on the host, from the deployment files. Those without a value come from .env.
service_settings() {
  local variables
  variables=$(sed -n "/^  $1:/,/^$/p" "$host"/compose.yml $(find "$host" -maxdepth 1 -name compose.override.yml))
  {
    sed -nE 's/^ *(VECTRON_\w+): "(.*)"$/\1=\2/p' <<<"$variables"
    sed -nE 's/^ *(VECTRON_\w+):$/^\1=/p' <<<"$variables" | grep -f - .env || true
  } | sed -E "s/\\$\{NODE[^}]*\}/$NODE/; s/0\.0\.0\.0/$host.example.com/; s|=/|=$host/|"
}

# Stands for "docker compose run scrub" on the host.
as_scrubber() { env "${without_tls[@]}" --unset=VECTRON_PD_ADDRESS $(service_settings scrub) vectron-pd "$@"; }

# Starts the host's node. Like Compose, it restarts it only if its settings changed.
docker() {
  [[ $* == 'compose up --detach'* ]]
  local settings
  settings=$(service_settings pd)
  if [ -f "$host.pid" ] && send 0 "$host" 2>/dev/null; then
    [ "$settings" != "$(cat "$host.env")" ] || return 0
    stop "$host"
  fi
  echo "$settings" >"$host.env"
  as=$host env "${without_tls[@]}" $settings vectron-placementdriver -data-dir "$host/data" >>"$host.log" &
  disown
}

# Runs the host's HAProxy as its service does. On a busy machine, a healthy node may need seconds to answer a check.
systemctl() {
  [ "$*" = 'reload-or-restart haproxy' ]
  sed -E "/^ *(user|group) haproxy/d; /^ *timeout check/d; s|/etc/haproxy|$PWD/$host&|g; s/bind 127\.0\.0\.1/bind $host/
    s/timeout connect .*/timeout connect 3s\n    timeout check 3s/" "$host/etc/haproxy/haproxy.cfg" >"$host.cfg"
  if [ -f "$host-proxy.pid" ]; then
    pgrep -P "$(cat "$host-proxy.pid")" | tail -n 1 >"$host-old-proxy.pid"
    send USR2 "$host-proxy"
  else
    haproxy -W -db -f "$host.cfg" >>"$host-proxy.log" 2>&1 &
    echo $! >"$host-proxy.pid"
  fi
}

set_up_nodes() {
  for host; do
    echo "NODE=${host#pd}" >.env
    example secure-cluster.md '/etc/vectron/node.pem'
  done
}

set_up_proxies() {
  for host in "${workers[@]}"; do cp worker.cfg "$host/etc/haproxy/haproxy.cfg"; done
  cp gateway.cfg edge/etc/haproxy/haproxy.cfg
  for host in "${clients[@]}"; do
    FILE=$(cd tls && ls ./*-"$host".*pem) example secure-cluster.md 'reload-or-restart'
  done
}

write_proxy_files() { example secure-cluster.md '--proxy-cert'; }

await_nodes() { await_ready "${nodes[@]/%/.example.com:8001}"; }

await_reloads() { for host in "${clients[@]}"; do await has_ended "$host-old-proxy"; done; }

# await_answers PATTERN CLIENT...: waits until each client has made two more calls, and the last one matches.
await_answers() {
  local client
  for client in "${@:2}"; do await has_answer "$1" "$client" $(($(wc -l <"$client.log") + 2)); done
}

has_answer() { [ "$(wc -l <"$2.log")" -ge "$3" ] && prints "$1" tail -n 1 "$2.log"; }

# start_client NAME ARGUMENT...
start_client() {
  touch "$1.log"
  as=$1 plain-client "${@:2}" >>"$1.log" &
  disown
}

count_announced_nodes() {
  vectron-pd members --address pd1.example.com:6001 --ca tls/ca.pem --{cert,key}=tls/operator-anna.pem |
    grep -c 'example.com:6001'
}

count_sound_workers() { vectron-pd workers | grep ' up ' | grep -vc suspect; }

create_certificates() { example secure-cluster.md 'certs create-gateway' >/dev/null; }

# Follows the manual after a change of the files in tls, and fails if any call has failed.
hand_out_files() {
  for host in "${nodes[@]}"; do : >"$host.log"; done
  set_up_nodes "${nodes[@]}"
  for host in "${nodes[@]}"; do await grep 'New credentials are in use' "$host.log"; done
  await_answers ^fresh "${clients[@]}"
  set_up_proxies
  await_reloads
  await_answers ^fresh "${clients[@]}"
  if grep ^failed "${clients[@]/%/.log}"; then exit 1; fi
}

# http_status URL_PATH OPTION...: asks the host's node.
http_status() {
  curl --silent --output /dev/null --write-out '%{http_code}' --cacert tls/ca.pem "${@:2}" \
    "https://$host.example.com:8001$1"
}

step 'from nothing'
create_certificates
for host in "${nodes[@]}"; do
  cp "$deploy/three-hosts.yml" "$host/compose.yml"
  cp "$deploy/three-hosts-tls.yml" "$host/compose.override.yml"
done
set_up_nodes "${nodes[@]}"
await_nodes
await env $(cat pd1.env) vectron-placementdriver healthcheck
await prints '^3$' count_announced_nodes
for host in "${nodes[@]}"; do as_scrubber backup - >/dev/null; done
write_proxy_files
set_up_proxies
for host in "${workers[@]}"; do start_client "$host" worker "$host:6000" "$host.example.com"; done
await_answers ^fresh "${workers[@]}"
vectron-pd collections create docs --dimension 4
start_client edge gateway edge:6000 docs
await_answers ^fresh edge

step 'a proxy gives its own identity, and no other'
start_client impostor worker w1:6000 w2.example.com
await_answers '^failed PermissionDenied worker/w1.example.com:9191 may not act' impostor
stop impostor KILL

step 'a renewal of every certificate fails no call'
for client in "${clients[@]}"; do : >"$client.log"; done
cp -r tls old-tls
example secure-cluster.md 'certs renew' >/dev/null
for file in tls/*-*.pem; do [ "$(cat "$file")" != "$(cat "old-$file")" ]; done
hand_out_files

step 'a new authority fails no call, and shuts out the old certificates'
example secure-cluster.md 'create-ca --dir' >/dev/null
hand_out_files
example secure-cluster.md 'mv tls/next/ca.key'
vectron-pd() { [ "$2" = create-ca ] || command vectron-pd "$@" --overwrite; }
create_certificates
unset -f vectron-pd
hand_out_files
for host in "${nodes[@]}"; do await prints 200 http_status /metrics --cert old-tls/operator-anna.pem; done
example secure-cluster.md 'rm -r tls/next' >/dev/null
hand_out_files
for host in "${nodes[@]}"; do
  await prints 401 http_status /metrics --cert old-tls/operator-anna.pem
  as_scrubber members >/dev/null
done

step 'the first node freezes'
send STOP pd1
await_answers ^fresh "${clients[@]}"
send CONT pd1
await_nodes

step 'the majority is lost'
await_answers ^fresh "${clients[@]}"
stop pd1 KILL
stop pd2 KILL
await_answers '^stale w[123]' edge
await_answers ^failed "${workers[@]}"
set_up_nodes pd1 pd2
await_nodes
await_answers ^fresh "${clients[@]}"

step 'a token opens the web page'
example tls-and-access.md '>> tls/tokens'
set_up_nodes pd3
prints 401 http_status /ui/ --user "tom:$(cat tls/tom.token)"
example secure-cluster.md 'VECTRON_PD_AUTH_TOKENS'
await prints 200 http_status /ui/ --user "tom:$(cat tls/tom.token)"

step 'back to plain text'
rm pd?/compose.override.yml
set_up_nodes "${nodes[@]}"
await_nodes
as_scrubber members >/dev/null
for role in worker gateway; do
  env "${without_tls[@]}" vectron-pd haproxy-config --for $role --user haproxy >$role.cfg
done
set_up_proxies
await_reloads
await_answers ^fresh "${clients[@]}"

step 'TLS for a running cluster'
vectron-pd() { env "${without_tls[@]}" vectron-pd "$@"; }
write_proxy_files
unset -f vectron-pd
for host in "${nodes[@]}"; do cp "$deploy/three-hosts-tls.yml" "$host/compose.override.yml"; done
set_up_nodes "${nodes[@]}"
set_up_proxies
await_reloads
await_nodes
await_answers ^fresh "${clients[@]}"
await prints ^pd vectron-pd leader

# Silence makes a worker suspect only after 200 s here, which is longer than any wait. So the route changes only if the
# node sees the worker's connection close, through the proxy.
step 'a worker is killed'
await prints '^3$' count_sound_workers
await_answers ^fresh edge
victim=$(tail -n 1 edge.log | grep -o 'w[123]')
stop "$victim" KILL
await_answers "^fresh w[^${victim#w}]" edge
