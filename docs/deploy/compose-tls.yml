# Turns TLS on for docker-compose.yml. Copy it there as docker-compose.override.yml, and follow docs/start/try-it.md.
x-tls: &tls
  VECTRON_PD_INSECURE: "false"
  VECTRON_PD_TLS_CERT: /tls/node.pem
  VECTRON_PD_TLS_KEY: /tls/node.pem
  VECTRON_PD_TLS_CA: /tls/ca.pem
  VECTRON_PD_AUTH_TOKENS: /tls/tokens
  # A node's certificate may not read the status, so vectron-pd in its container gets a viewer's token.
  VECTRON_PD_TOKEN_FILE: /tls/viewer-tom.token

# Mount directories, because a container does not see when a mounted file is replaced.
services:
  pd1:
    environment: *tls
    volumes: ["./tls/pd1:/tls:ro"]
  pd2:
    environment: *tls
    volumes: ["./tls/pd2:/tls:ro"]
  pd3:
    environment: *tls
    volumes: ["./tls/pd3:/tls:ro"]
  pd:
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
  scrub:
    environment:
      VECTRON_PD_TLS_CERT: /tls/scrubber-main.pem
      VECTRON_PD_TLS_KEY: /tls/scrubber-main.pem
      VECTRON_PD_TLS_CA: /tls/ca.pem
    volumes: ["./tls/scrub:/tls:ro"]
  cli:
    environment:
      VECTRON_PD_TLS_CERT: /tls/operator-anna.pem
      VECTRON_PD_TLS_KEY: /tls/operator-anna.pem
      VECTRON_PD_TLS_CA: /tls/ca.pem
    volumes: ["./tls/cli:/tls:ro"]
