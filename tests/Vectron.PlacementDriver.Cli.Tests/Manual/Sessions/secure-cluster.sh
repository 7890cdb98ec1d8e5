# The guide from empty machines to a secure cluster, with real proxies. Then faults, a renewal, a new authority, the way
# back and forth, and Compose. Each host is a directory that stands for its root, and has its own loopback address.
needs haproxy pgrep ss
nodes=(pd1 pd2 pd3) workers=(w1 w2 w3) clients=(w1 w2 w3 edge)
for n in 1 2 3; do echo "127.0.1.$n pd$n.example.com"; echo "127.0.2.$n w$n"; done >>"$SESSION/hosts"
echo '127.0.2.4 edge' >>"$SESSION/hosts"
for host in "${clients[@]}"; do mkdir -p "$host/etc/haproxy"; done
for host in "${nodes[@]}"; do
  mkdir -p "$host"/{etc/systemd/system,opt/vectron-placementdriver,var/lib/vectron-backups}
  cp "$REPOSITORY"/src/Vectron.PlacementDriver.Server/Packaging/*.service "$host/opt/vectron-placementdriver"
done
install_program plain-client "$ASSEMBLIES/Vectron.PlacementDriver.Cli.Tests.dll"
deploy=$REPOSITORY/docs/deploy
without_tls=(--unset=VECTRON_PD_TLS_{CA,CERT,KEY})
without_operator=("${without_tls[@]}" --unset=VECTRON_PD_ADDRESS)
machine=$PWD

# An election during the renewal would fail heartbeats, so a busy machine must not cause one.
export VECTRON_PD_ELECTION_TIMEOUT_MIN=4s VECTRON_PD_ELECTION_TIMEOUT_MAX=6s

step() { echo "--- $* ($SECONDS s)"; }

# on HOST COMMAND...: runs a command in the host's directory.
on() {
  local host=$1 NODE=${1#pd} HOST=$1.example.com
  cd "$host"
  "${@:2}"
  cd "$machine"
}

ssh() { on "${1%.example.com}" "${@:2}"; }

# The session has only one user and one group, so it only records which others exist.
sudo() {
  local words
  case $1 in
    groupadd) touch "${*: -1}.group" ;;
    useradd) touch "${*: -1}.user" ;;
    *)
      [[ ! $* =~ -g\ ([a-z-]+) ]] || test -f "${BASH_REMATCH[1]}.group"
      [[ ! $* =~ -o\ ([a-z-]+) ]] || test -f "${BASH_REMATCH[1]}.user"
      read -ra words < <(sed -E 's/ (-[go] [a-z-]+|-o 10001)//; s, /(etc|mnt|opt|var)/, \1/,g' <<<"$*")
      "${words[@]}"
      ;;
  esac
}

# Turns the paths and the wildcard address of settings into those of the host.
localize() { sed -E "s/0\.0\.0\.0/$host.example.com/; s,([= ])/(etc|mnt|var)/,\1$machine/$host/\2/,g"; }

# unit_value UNIT KEY
unit_value() { cat "$machine/$host/etc/systemd/system/$1.service"{,.d/*} | sed -n "s/^$2=-\?//p"; }

unit_settings() { { unit_value "$1" Environment; cat "$machine/$host$(unit_value "$1" EnvironmentFile)"; } | localize; }

# start_unit UNIT NAME: runs the unit's own command line with its settings.
start_unit() {
  local command
  test -f "$machine/$host/$(unit_value "$1" SupplementaryGroups).group"
  command=$(unit_value "$1" ExecStart | sed 's,^/opt/vectron-placementdriver/,,; s/ -log-format json//' | localize)
  as=$machine/$2 env "${without_operator[@]}" $(unit_settings "$1") $command >>"$machine/$2.log" &
  disown
}

systemctl() {
  case $* in
    'enable --now vectron-placementdriver') start_unit "$3" "$host" ;;
    'enable --now vectron-pd-scrub') start_unit "$3" scrubber ;;
    daemon-reload) ;;
    'restart vectron-placementdriver') stop "$machine/$host" && start_unit "$2" "$host" ;;
    'reload-or-restart haproxy') (cd "$machine" && reload_proxy) ;;
    *) echo "no stand-in for: systemctl $*" >&2; return 1 ;;
  esac
}

as_scrubber() { env "${without_operator[@]}" $(host=pd1 unit_settings vectron-pd-scrub) vectron-pd "$@"; }

# Vectron's programs take the driver's address and their own from the guide's command lines.
bin/worker() {
  [[ $* =~ -pd-addrs\ 127.0.0.1:([0-9]+).*-raft-addr\ ([^ ]+):9191 ]]
  start_client "$host" worker "$host:${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
}
bin/apigateway() { start_client "$host" gateway "${PLACEMENT_DRIVER/127.0.0.1/$host}" docs; }

# Prints the variables of a Compose service. Those without a value come from .env.
service_settings() {
  local variables
  variables=$(sed -n "/^  $1:/,/^$/p" "$deploy"/three-hosts.yml)
  {
    sed -nE 's/^ *(VECTRON_\w+): "(.*)"$/\1=\2/p' <<<"$variables"
    sed -nE 's/^ *(VECTRON_\w+):$/^\1=/p' <<<"$variables" | grep -f - .env || true
  } | sed -E "s/\\$\{NODE[^}]*\}/$NODE/; s,=/backups,=backups," | localize
}

docker() {
  [ "$*" = 'compose up --detach' ]
  as=$machine/$host env "${without_operator[@]}" $(service_settings pd) \
    vectron-placementdriver -data-dir var/lib/vectron-placementdriver >>"$machine/$host.log" &
  disown
}

run_service() { env "${without_operator[@]}" $(service_settings "$1") vectron-pd "${@:2}"; }

# Runs the host's HAProxy as its service does. On a busy machine, a healthy node may need seconds to answer a check.
reload_proxy() {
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

# copy_files HOST FILE...: gives the host only the files that the guide names for it.
copy_files() {
  rm -rf "$1/tls" && mkdir "$1/tls"
  cp tls/ca.pem "${@:2}" "$1/tls"
}

install_node_files() {
  for host in "${nodes[@]}"; do
    copy_files "$host" tls/tokens "tls/node-${host#pd}.pem"
    on "$host" example secure-cluster.md 'force vectron-node'
  done
}

install_scrubber_files() {
  cp tls/scrubber-main.pem pd1/tls
  on pd1 example secure-cluster.md 'force vectron-scrub'
}

start_nodes() { for host; do start_unit vectron-placementdriver "$host"; done; }

restart_nodes() {
  for host in "${nodes[@]}"; do stop "$host"; done
  start_nodes "${nodes[@]}"
}

write_settings() { for host in "${nodes[@]}"; do on "$host" example secure-cluster.md 'VECTRON_PD_NODE_ID'; done; }

set_up_proxies() {
  for host in "${workers[@]}"; do cp worker.cfg "$host/etc/haproxy/haproxy.cfg"; done
  cp gateway.cfg edge/etc/haproxy/haproxy.cfg
  for host in "${clients[@]}"; do
    copy_files "$host" tls/*-"$host".*pem
    on "$host" example secure-cluster.md 'reload-or-restart'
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
  touch "$machine/$1.log"
  as=$machine/$1 plain-client "${@:2}" >>"$machine/$1.log" &
  disown
}

count_announced_nodes() { vectron-pd members | grep -c 'example.com:6001'; }

scrubber_has_called() { ss --tcp --processes dport = :6001 | grep "pid=$(cat scrubber.pid),"; }

count_sound_workers() { vectron-pd workers | grep ' up ' | grep -vc suspect; }

create_certificates() { example secure-cluster.md 'certs create-gateway' >/dev/null; }

# Follows the manual after a change of the files in tls, and fails if any call has failed.
hand_out_files() {
  for host in "${nodes[@]}"; do : >"$host.log"; done
  install_node_files
  install_scrubber_files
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

step 'the guide'
create_certificates
example secure-cluster.md 'create-token'
write_settings >/dev/null
install_node_files
for host in "${nodes[@]}"; do on "$host" example secure-cluster.md 'enable --now vectron-placementdriver'; done
await_nodes
example secure-cluster.md 'export VECTRON_PD_ADDRESS'
await prints '^3$' count_announced_nodes

# A restore runs in another folder, with the same variables.
(cd edge && vectron-pd members >/dev/null)

write_proxy_files
set_up_proxies
for host in "${workers[@]}"; do on "$host" example secure-cluster.md 'bin/worker'; done
await_answers ^fresh "${workers[@]}"
vectron-pd collections create docs --dimension 4
echo secret >edge/jwt-secret
on edge example secure-cluster.md 'bin/apigateway'
await_answers ^fresh edge
example secure-cluster.md 'route trial'

install_scrubber_files
on pd1 example secure-cluster.md 'enable --now vectron-pd-scrub'
as_scrubber members >/dev/null
prints 'that needs the role backup or operator' as_scrubber backup -

for host in "${nodes[@]}"; do await prints "node-${host#pd}-index.*jsonl$" ls "$host/var/lib/vectron-backups"; done
example secure-cluster.md 'backup list'
for n in 1 2 3; do vectron-pd backup check "$(ls backups/*-node-$n-*.jsonl | head -n 1)"; done

prints 200 http_status /ui/ --user "any:$(cat tls/viewer-tom.token)"
prints 401 http_status /ui/ --user any:wrong
prints 200 http_status /metrics --cert tls/viewer-prometheus.pem

await scrubber_has_called

step 'a proxy gives its own identity, and no other'
start_client impostor worker w1:6000 w2.example.com
await_answers '^failed PermissionDenied worker/w1.example.com:9191 may not act' impostor
stop impostor KILL

step 'a revocation and a renewal of every certificate fail no call of the others'
for client in "${clients[@]}"; do : >"$client.log"; done
await_newest_level
example certificates.md 'access revoke'
for host in "${nodes[@]}"; do await prints 401 http_status /ui/ --user "any:$(cat tls/viewer-tom.token)"; done
example certificates.md 'access admit'
vectron-pd access create-token viewer tom --overwrite
cp -r tls old-tls
example certificates.md 'certs renew' >/dev/null
for file in tls/*-*.pem; do [ "$(cat "$file")" != "$(cat "old-$file")" ]; done
hand_out_files

# The scrubber would have exited long ago if the nodes had refused it.
stop scrubber

step 'a new authority fails no call, and shuts out the old certificates'
example certificates.md 'create-ca --dir' >/dev/null
hand_out_files
example certificates.md 'mv tls/next/ca.key'
vectron-pd() { [ "$2" = create-ca ] || command vectron-pd "$@" --overwrite; }
create_certificates
unset -f vectron-pd
hand_out_files
for host in "${nodes[@]}"; do await prints 200 http_status /metrics --cert old-tls/operator-anna.pem; done
example certificates.md 'rm -r tls/next' >/dev/null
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
start_nodes pd1 pd2
await_nodes
await_answers ^fresh "${clients[@]}"

step 'back to plain text'
sed -i '/_TLS_\|_AUTH_TOKENS/d; 1i VECTRON_PD_INSECURE=true' pd?/etc/vectron-placementdriver.env
restart_nodes
await_nodes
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
write_settings >/dev/null
restart_nodes
set_up_proxies
await_reloads
await_nodes
await_answers ^fresh "${clients[@]}"
await prints ^pd vectron-pd leader

step 'backups on another disk'
on pd2 example secure-cluster.md 'ReadWritePaths' >/dev/null
await_nodes
await prints 'node-2-index.*jsonl$' ls "pd2$(host=pd2 unit_value vectron-placementdriver ReadWritePaths)"
test -f "pd2/$(host=pd2 unit_value vectron-placementdriver User).user"

step 'a node moves to Compose'
stop pd3
rm -r pd3/etc/vectron
copy_files pd3 tls/{tokens,node-3.pem,operator-anna.pem,scrubber-main.pem}
on pd3 example containers.md '/etc/vectron/node.pem'
on pd3 docker compose up --detach
await_nodes
host=pd3 prints 200 http_status /ui/ --user "tom:$(cat tls/viewer-tom.token)"
on pd3 example containers.md 'COMPOSE_PROFILES'
on pd3 run_service scrub members
on pd3 example containers.md '/etc/vectron-cli'
on pd3 run_service cli backup - >/dev/null

# Silence makes a worker suspect only after 200 s here, which is longer than any wait. So the route changes only if the
# node sees the worker's connection close, through the proxy.
step 'a worker is killed'
await prints '^3$' count_sound_workers

# A closed connection counts only after two heartbeats, and the node's restart may have made the workers reconnect.
# The first wait ends when they have done so.
await_answers ^fresh "${clients[@]}"
await_answers ^fresh "${clients[@]}"
victim=$(tail -n 1 edge.log | grep -o 'w[123]')

# Nor does it count if its last heartbeat was cut off. So freeze the worker, and let that heartbeat finish.
send STOP "$victim"
await_answers ^fresh $(printf '%s\n' "${workers[@]}" | grep -v "$victim")
stop "$victim" KILL
await_answers "^fresh w[^${victim#w}]" edge
