# A cluster of three nodes on one machine. Workers and gateways dial the proxy: pd:6001 in the same network, localhost:6000
# from this machine. The nodes themselves are pd1:6001, pd2:6001 and pd3:6001, or localhost:6001, :6002 and :6003; their web
# page is http://localhost:8001, :8002 and :8003. --profile demo adds simulated workers and gateways. --profile monitoring
# adds Prometheus (http://localhost:9090) and Grafana (http://localhost:3000).
x-logging: &logging
  # Docker keeps logs without limit unless told otherwise.
  driver: json-file
  options:
    max-size: 10m
    max-file: "5"

x-node: &node
  image: vectron-placementdriver
  # Only pd1 builds the image, because parallel builds of one tag can fail. No registry has it.
  pull_policy: never
  restart: unless-stopped
  # Longer than -shutdown-timeout, so that running calls finish and leadership is handed over.
  stop_grace_period: 20s
  mem_limit: 1g
  cpus: 1.0
  ulimits:
    nofile: 20000
  logging: *logging
  read_only: true
  # The inspect and salvage commands need a temporary directory.
  tmpfs:
    - /tmp:size=256m
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true

x-settings: &settings
  # With TLS, the certificates must contain this number.
  VECTRON_PD_CLUSTER_ID: ${VECTRON_PD_CLUSTER_ID:-1}
  VECTRON_PD_INITIAL_MEMBERS: 1:pd1:7001,2:pd2:7001,3:pd3:7001
  VECTRON_PD_GRPC_ADDR: 0.0.0.0:6001
  VECTRON_PD_RAFT_ADDR: 0.0.0.0:7001
  VECTRON_PD_HTTP_ADDR: 0.0.0.0:8001
  # Nodes refuse unencrypted traffic beyond loopback unless the network is declared trusted. Here the nodes use only the
  # compose network, and their ports are published only on loopback. docs/start/try-it.md shows how to turn TLS on.
  VECTRON_PD_INSECURE: "true"
  # Keeps gateways going while the majority is lost: docs/start/connect.md.
  VECTRON_PD_STALE_ROUTES: 10m
  # Hourly backups of the placement, not of the vectors: docs/operate/backups.md.
  VECTRON_PD_BACKUP_DIR: /backups
  # Passed through from the host's environment, if set. See docs/upgrading.md, "Keep the way back open".
  VECTRON_PD_MAX_FEATURE_LEVEL:

services:
  pd1:
    <<: *node
    build: .
    environment:
      <<: *settings
      VECTRON_PD_NODE_ID: "1"
      VECTRON_PD_ADVERTISE_GRPC_ADDR: pd1:6001
    volumes:
      - pd1-data:/data
      - pd1-backups:/backups
    ports:
      - 127.0.0.1:6001:6001
      - 127.0.0.1:8001:8001

  pd2:
    <<: *node
    environment:
      <<: *settings
      VECTRON_PD_NODE_ID: "2"
      VECTRON_PD_ADVERTISE_GRPC_ADDR: pd2:6001
    volumes:
      - pd2-data:/data
      - pd2-backups:/backups
    ports:
      - 127.0.0.1:6002:6001
      - 127.0.0.1:8002:8001

  pd3:
    <<: *node
    environment:
      <<: *settings
      VECTRON_PD_NODE_ID: "3"
      VECTRON_PD_ADVERTISE_GRPC_ADDR: pd3:6001
    volumes:
      - pd3-data:/data
      - pd3-backups:/backups
    ports:
      - 127.0.0.1:6003:6001
      - 127.0.0.1:8003:8001

  # Keeps workers and gateways on a node that works: docs/start/connect.md. It does not depend on the nodes,
  # so it stays up without them.
  pd:
    image: haproxy:3.2.26
    restart: unless-stopped
    # The image's own signal would wait five seconds for connections to end, which gRPC's never do.
    stop_signal: SIGTERM
    logging: *logging
    volumes:
      - ./src/Vectron.PlacementDriver.Server/Packaging/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    ports:
      - 127.0.0.1:6000:6001
    mem_limit: 256m
    ulimits:
      nofile: 20000
    read_only: true
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true

  # Compares the copies on the workers all the time: docs/operate/scrub.md. It dials each worker's -grpc-addr from
  # this container, so workers on this machine must use the machine's IP address, not localhost.
  scrub:
    <<: *node
    entrypoint: [vectron-pd]
    command: [scrub, --all, --follow]
    environment:
      VECTRON_PD_ADDRESS: pd1:6001,pd2:6001,pd3:6001
    # pd1 builds the image. The scrub waits for the nodes by itself.
    depends_on: [pd1]
    healthcheck:
      disable: true
    mem_limit: 512m
    cpus: 0.5

  # Runs an operator's commands, also while pd1 is down: docker compose run --rm -T cli status
  cli:
    <<: *node
    profiles: [cli]
    restart: "no"
    entrypoint: [vectron-pd]
    command: [status]
    environment:
      VECTRON_PD_ADDRESS: pd1:6001,pd2:6001,pd3:6001
    healthcheck:
      disable: true

  # Simulates twelve workers that start shards and elect leaders, and gateways that look up vectors, for one day. The workers
  # send a heartbeat every second, five times as often as real ones, so that changes are quick enough to watch.
  demo:
    image: vectron-placementdriver
    pull_policy: never
    profiles: [demo]
    logging: *logging
    entrypoint: [vectron-simulator]
    command: [simulate, --address, "pd:6001", --probe, --workers, "12", --collections, "6", --shards, "16", --gateways, "2", --beat, 1s, --duration, 24h]
    depends_on:
      pd1: &ready
        condition: service_healthy
      pd2: *ready
      pd3: *ready
      pd:
        condition: service_started
    environment:
      DOTNET_EnableDiagnostics: "0"
    # The image's health check queries a node, but this container does not run one.
    healthcheck:
      disable: true
    mem_limit: 512m
    cpus: 0.5
    read_only: true
    cap_drop:
      - ALL
    security_opt:
      - no-new-privileges:true

  prometheus:
    image: prom/prometheus:v3.8.0
    profiles: [monitoring]
    logging: *logging
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=7d]
    volumes:
      - ./src/Vectron.PlacementDriver.Server/Monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./src/Vectron.PlacementDriver.Server/Monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus-data:/prometheus
    ports:
      # This is also a worker's default port. Give workers on this machine other ports.
      - 127.0.0.1:9090:9090

  # Grafana is reachable only from this machine. It needs no login and is read-only.
  grafana:
    image: grafana/grafana:12.3.0
    profiles: [monitoring]
    logging: *logging
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      # Otherwise its API would still take the password admin for the user admin.
      GF_AUTH_BASIC_ENABLED: "false"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/placement-driver.json
    volumes:
      - ./src/Vectron.PlacementDriver.Server/Monitoring/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./src/Vectron.PlacementDriver.Server/Monitoring/grafana/dashboards:/etc/grafana/dashboards:ro
    ports:
      - 127.0.0.1:3000:3000

volumes:
  prometheus-data:
  pd1-data:
  pd2-data:
  pd3-data:
  pd1-backups:
  pd2-backups:
  pd3-backups:
