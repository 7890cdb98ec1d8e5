# A stand-in for Docker, which needs root. It runs the services of docker-compose.yml as plain processes, so that the
# manual's commands inside the containers can be run. .ci/compose tests the containers themselves.

# Prints the variables of a node: from the compose file, then from .env and the override file if they exist.
container_settings() {
  sed -nE '/^x-settings/,/^services/s/^  (VECTRON_\w+): "?([^"$]+)"?$/\1=\2/p' "$REPOSITORY/docker-compose.yml" |
    sed "s/0\.0\.0\.0/$1/; s|=/backups|=$1-backups|"
  echo "VECTRON_PD_NODE_ID=${1#pd} VECTRON_PD_ADVERTISE_GRPC_ADDR=$1:6001 VECTRON_PD_DATA_DIR=vectron_$1-data"
  [ ! -f .env ] || cat .env
  [ ! -f docker-compose.override.yml ] || sed -nE 's/^  (VECTRON_\w+): "?([^"]+)"?$/\1=\2/p' docker-compose.override.yml | sed "s|=/tls|=tls/$1|"
}

start_container() {
  if [ "$1" = demo ]; then
    as=demo vectron-simulator $(sed -n 's/^ *command: \[\(simulate.*\)\]/\1/p' "$REPOSITORY/docker-compose.yml" | sed 's/, / /g; s/"//g') >>demo.log &
  elif [ "$1" = pd ]; then
    # The session has no DNS, and the nodes have the same port.
    sed 's/bind 0\.0\.0\.0/bind pd/' "$([ -f haproxy.cfg ] && echo . || echo "$REPOSITORY/src/Vectron.PlacementDriver.Server/Packaging")/haproxy.cfg" >pd.cfg
    haproxy -db -f pd.cfg >>pd.log 2>&1 &
    echo $! >pd.pid
  else
    as=$1 env $(container_settings "$1") vectron-placementdriver >>"$1.log" &
  fi
  disown
}

docker() {
  local argument services=() service
  for argument; do [[ ! $argument =~ ^(pd[123]?|demo)$ ]] || services+=("$argument"); done
  [ ${#services[@]} -gt 0 ] || services=(pd1 pd2 pd3 pd)
  case "$1 $2" in
    'compose exec')
      while [ "$1" != "${services[0]}" ]; do shift; done
      env $(container_settings "$1") VECTRON_PD_ADDRESS="$1:6001" "${@:2}" ;;
    'compose up' | 'compose start') for service in "${services[@]}"; do start_container "$service"; done ;;
    'compose kill') for service in "${services[@]}"; do stop "$service" KILL; done ;;
    'compose stop') for service in "${services[@]}"; do stop "$service"; done ;;
    'compose pause') send STOP "$3" ;;
    'compose unpause') send CONT "$3" ;;
    'compose logs') tail -n 32 "${services[0]}.log" ;;
    'compose rm') ;;
    'volume rm') rm -r "${@:3}" ;;
    *) echo "no stand-in for: docker $*" >&2; return 1 ;;
  esac
}
