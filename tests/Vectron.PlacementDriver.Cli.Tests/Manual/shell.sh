# shell.sh DIRECTORY: runs DIRECTORY/session.sh, which Session.cs has prepared from a file in Sessions.
#
# A session names a block of the manual by its page and by a text that no other block of that page contains:
#
#   example PAGE 'TEXT'          runs the block. If its commands follow a prompt, their output is compared with the page
#   COMMAND | shows PAGE 'TEXT'  compares a block that holds only output
#
# With "roughly" before PAGE, numbers may differ too: see PrintedOutput.cs. These variables may precede a command:
#
#   exits='5 7'   the exit codes of the example's commands that fail, in order
#   extra='...'   arguments to append, which shorten a wait
#   as=NAME       names a program in the background for "send" and "stop". Its standard error goes to NAME.log
export SESSION=$1
exec >"$SESSION/session.log" 2>&1 </dev/null
set -eo pipefail
shopt -s expand_aliases lastpipe
unset "${!VECTRON_PD_@}" {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
mkdir "$SESSION/bin" "$SESSION/work"
PATH=$SESSION/bin:$PATH:/usr/sbin:/sbin
cd "$SESSION/work"
ln -s "$REPOSITORY/tests" tests
trap '[[ $? =~ ^(0|77)$ ]] || tail -n 5 ./*.log' EXIT

# On a busy machine, workers must stay healthy and leaders must stay in office. A leader starts no moves by itself before
# it has led for UNHEALTHY_AFTER, so sessions that wait for moves unset that variable.
export VECTRON_PD_UNHEALTHY_AFTER=10m VECTRON_PD_ELECTION_TIMEOUT_MIN=2s VECTRON_PD_ELECTION_TIMEOUT_MAX=3s
# The manual's examples have short shard ids and several shards, and their moves do not wait for gateways.
export VECTRON_PD_FIRST_SHARD_ID=1 VECTRON_PD_SHARDS_PER_COLLECTION=16 VECTRON_PD_ROUTE_GRACE=2s
export VECTRON_PD_LOG_FORMAT=text cli_timeout=1m
export DOTNET_TieredPGO=0 DOTNET_EnableDiagnostics=0

# Skips the session if one of these programs is missing.
needs() {
  local program
  for program; do command -v "$program" >/dev/null || { echo "this test needs $program"; exit 77; }; done
}

example() {
  local failures=()
  source "$SESSION/$1.sh"
  [ "${failures[*]}" = "${exits:-}" ] || { echo "exit codes '${failures[*]}', expected '${exits:-}': $(cat "$SESSION/$1.sh")"; return 1; }
}

shows() { cat >"$SESSION/$1.0.out"; }

# Repeats a command until it succeeds.
await() {
  local deadline=$((SECONDS + 120)) output
  until output=$("$@" 2>&1); do
    [ $SECONDS -lt $deadline ] || { echo "gave up on '$*': $output"; return 1; }
    command sleep 0.5
  done
}

# prints PATTERN COMMAND...: whether the command's output has a line that matches.
prints() {
  local output
  output=$("${@:2}" 2>&1) || true
  grep -qE "$1" <<<"$output" || { echo "no '$1' in: $output"; return 1; }
}

await_ready() {
  local address
  for address; do await curl --silent --fail "$address/readyz"; done
}

await_newest_level() { await prints 'feature level 14' vectron-pd status; }

# send SIGNAL NAME
send() { kill "-$1" "$(cat "$2.pid")"; }

has_ended() { ! send 0 "$1"; }

# stop NAME [SIGNAL]
stop() { send "${2:-TERM}" "$1" && await has_ended "$1"; }

# start_node NAME [FLAG...]
start_node() { as=$1 vectron-placementdriver "${@:2}" >>"$1.log" & }

# Waits until a simulator has seen the leaders of this many shards, and has looked up a vector.
await_leaders() { await grep -E "shards $2 with a leader.* lookups [1-9]" "$1.log"; }

# Starts the programs that were built with the tests.
# Sessions stop a simulation when they are done, so it must not end after the manual's two minutes.
dotnet() {
  local program
  case "$*" in
    run\ *src/Vectron.PlacementDriver.Server\ *) program=vectron-placementdriver ;;
    run\ *src/Vectron.PlacementDriver.Cli\ *) program=vectron-pd ;;
    run\ *src/Vectron.PlacementDriver.Simulator\ *) program=vectron-simulator ;;
    run\ *src/Vectron.PlacementDriver.Samples\ *) program=vectron-pd-samples ;;
    run\ *src/Vectron.PlacementDriver.Demo*) program=vectron-pd-demo ;;
    *) echo "no stand-in for: dotnet $*" >&2; return 1 ;;
  esac
  while [ $# -gt 0 ] && [ "$1" != -- ]; do shift; done
  shift || true
  "$program" "${@/#2m/10m}"
}

# install_program NAME FILE [ARGUMENTS]
install_program() {
  local launcher=
  [[ $2 != *.dll ]] || launcher=$DOTNET
  cat >"$SESSION/bin/$1" <<END
#!/bin/sh
[ -z "\$as" ] || { echo \$\$ >"\$as.pid"; exec 2>>"\$as.log"; }
exec ${launcher:+"'$launcher'"} '$2' "\$@" \$extra $3
END
  chmod +x "$SESSION/bin/$1"
}

install_program vectron-placementdriver "$SERVER"
install_program vectron-pd "$CLI" '--timeout $cli_timeout'
install_program vectron-simulator "$ASSEMBLIES/vectron-simulator.dll"
install_program vectron-pd-samples "$REPOSITORY/src/Vectron.PlacementDriver.Samples/bin/${ASSEMBLIES##*/bin/}/vectron-pd-samples.dll"
install_program vectron-pd-demo \
  "$REPOSITORY/src/Vectron.PlacementDriver.Demo/bin/${ASSEMBLIES##*/bin/}/vectron-pd-demo.dll"

needs ip curl
ip link set lo up
printf '%s\n' '127.0.0.1 localhost pd1' '127.0.0.2 pd2' '127.0.0.3 pd3' '127.0.0.4 pd4' '127.0.0.5 pd' >"$SESSION/hosts"
mount --bind "$SESSION/hosts" /etc/hosts

source "$(dirname "$0")/docker.sh"
source "$SESSION/session.sh"
