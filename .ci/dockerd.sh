# Sourced by .ci/image and .ci/compose. Runs a private dockerd, and removes it with all its data when the script ends.
# dockerd needs root and Debian. If it cannot run, the calling script prints "skipped" and exits with 0.
say() { printf '\n-- %s\n' "$*"; }
fail() { failure=$*; exit 1; }
skip() { echo "skipped: $*"; exit 0; }

[ "$(id -u)" = 0 ] || skip "containers need root"
work=$(mktemp -d /var/tmp/vectron-compose.XXXXXX)
export DOCKER_HOST=unix://$work/docker.sock DOCKER_BUILDKIT=0 COMPOSE_DOCKER_CLI_BUILD=0 COMPOSE_PROJECT_NAME=vectron-check
docker=/usr/bin/docker compose=/usr/bin/docker-compose
dotnet=$(dirname "$(readlink -f "$(command -v dotnet)")")
daemon=

finish() {
  local code=$?
  [ $code = 0 ] || { echo "!! failed; the logs end with:"; $compose logs --tail 15 2>/dev/null || true; tail -5 "$work/dockerd.log" 2>/dev/null || true; }
  [ -z "$daemon" ] || {
    $compose --profile demo --profile monitoring down --volumes --remove-orphans >/dev/null 2>&1 || true
    kill "$daemon" && wait "$daemon" 2>/dev/null || true
  }
  umount "$work"/exec/netns/* 2>/dev/null || true
  rm -rf "$work"
  # The cause comes after the logs, because long output is cut at its start.
  [ -z "${failure:-}" ] || echo "!! $failure"
  exit $code
}
trap finish EXIT

# Copies the given folders of this machine's .NET installation into a Docker build context.
copy_dotnet() { # CONTEXT FOLDERS_OF_DOTNET...
  local target=$1/dotnet
  shift
  mkdir -p "$target"
  cp -al "$dotnet/dotnet" "${@/#/$dotnet/}" "$target/" 2>/dev/null || cp -a --remove-destination "$dotnet/dotnet" "${@/#/$dotnet/}" "$target/"
}

missing=()
for tool in dockerd:docker.io docker-compose:docker-compose debootstrap:debootstrap prometheus:prometheus \
  haproxy:haproxy iptables:iptables ip:iproute2 curl:curl openssl:openssl; do
  command -v "${tool%:*}" >/dev/null || missing+=("${tool#*:}")
done
[ ${#missing[@]} = 0 ] || { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null; } \
  || skip "${missing[*]} cannot be installed here"

start_dockerd() { # COMMAND...
  "$@" --data-root "$work/root" --exec-root "$work/exec" --pidfile "$work/pid" --host "$DOCKER_HOST" \
    --default-ulimit nofile=20000:20000 >"$work/dockerd.log" 2>&1 &
  daemon=$!
  for _ in $(seq 240); do $docker info >/dev/null 2>&1 && break; kill -0 "$daemon" 2>/dev/null || break; sleep 0.5; done
  $docker info >/dev/null 2>&1 || skip "dockerd does not start on this machine: $(tail -1 "$work/dockerd.log")"
}
