# One node of three with TLS, for Docker Compose.
# Replace the registry and the host names, and follow docs/start/containers.md.
services:
  pd:
    image: registry.example.com/vectron-placementdriver:4.0.0
    restart: unless-stopped
    # The host's firewall does not apply to ports that Docker publishes, but it does in the host's network.
    network_mode: host
    environment:
      VECTRON_PD_NODE_ID: "${NODE:?set NODE to 1, 2 or 3 in .env}"
      VECTRON_PD_INITIAL_MEMBERS: "1:pd1.example.com:7001,2:pd2.example.com:7001,3:pd3.example.com:7001"
      VECTRON_PD_GRPC_ADDR: "0.0.0.0:6001"
      VECTRON_PD_RAFT_ADDR: "0.0.0.0:7001"
      VECTRON_PD_HTTP_ADDR: "0.0.0.0:8001"
      VECTRON_PD_ADVERTISE_GRPC_ADDR: "pd${NODE}.example.com:6001"
      VECTRON_PD_TLS_CERT: "/etc/vectron/node.pem"
      VECTRON_PD_TLS_KEY: "/etc/vectron/node.pem"
      VECTRON_PD_TLS_CA: "/etc/vectron/ca.pem"
      # Optional, and passed through from .env.
      VECTRON_PD_AUTH_TOKENS:
      VECTRON_PD_STALE_ROUTES: "10m"
      VECTRON_PD_BACKUP_DIR: "/backups"
      # Passed through if set. See docs/upgrading.md, "Keep the way back open".
      VECTRON_PD_MAX_FEATURE_LEVEL:
    volumes:
      - data:/data
      - backups:/backups
      # Mount the directory, because a container does not see when a mounted file is replaced.
      - /etc/vectron:/etc/vectron:ro
    tmpfs:
      - /tmp:size=256m
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: "5"}
    stop_grace_period: 20s
    mem_limit: 1g
    ulimits:
      nofile: 20000
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  # Compares the copies on the workers. Run it on one host, which must reach the workers' gRPC addresses.
  scrub:
    image: registry.example.com/vectron-placementdriver:4.0.0
    profiles: [scrub]
    restart: unless-stopped
    network_mode: host
    entrypoint: [vectron-pd]
    command: [scrub, --all, --follow]
    environment:
      VECTRON_PD_ADDRESS: "pd1.example.com:6001,pd2.example.com:6001,pd3.example.com:6001"
      VECTRON_PD_TLS_CERT: "/etc/vectron-scrub/scrubber-main.pem"
      VECTRON_PD_TLS_KEY: "/etc/vectron-scrub/scrubber-main.pem"
      VECTRON_PD_TLS_CA: "/etc/vectron-scrub/ca.pem"
    volumes:
      - /etc/vectron-scrub:/etc/vectron-scrub:ro
    healthcheck: {disable: true}
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: "5"}
    mem_limit: 512m
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  # Runs an operator's commands, as for a restore. Install the operator's key only for as long as it is needed.
  cli:
    image: registry.example.com/vectron-placementdriver:4.0.0
    profiles: [cli]
    network_mode: host
    entrypoint: [vectron-pd]
    command: [status]
    environment:
      VECTRON_PD_ADDRESS: "pd1.example.com:6001,pd2.example.com:6001,pd3.example.com:6001"
      VECTRON_PD_TLS_CERT: "/etc/vectron-cli/operator.pem"
      VECTRON_PD_TLS_KEY: "/etc/vectron-cli/operator.pem"
      VECTRON_PD_TLS_CA: "/etc/vectron-cli/ca.pem"
    volumes:
      - /etc/vectron-cli:/etc/vectron-cli:ro
    tmpfs:
      - /tmp:size=256m
    healthcheck: {disable: true}
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

volumes:
  data:
  backups:
