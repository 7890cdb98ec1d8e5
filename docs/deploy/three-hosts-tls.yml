# Turns TLS on for three-hosts.yml. Save it as compose.override.yml, and follow docs/hosts.md.
services:
  pd:
    environment:
      VECTRON_PD_INSECURE: "false"
      VECTRON_PD_TLS_CERT: "/etc/vectron/node.pem"
      VECTRON_PD_TLS_KEY: "/etc/vectron/node.pem"
      VECTRON_PD_TLS_CA: "/etc/vectron/ca.pem"
      # Optional, and passed through from .env.
      VECTRON_PD_AUTH_TOKENS:
    # Mount the directory, because a container does not see when a mounted file is replaced.
    volumes:
      - /etc/vectron:/etc/vectron:ro

  # The scrubber is an operator, so its key is kept from the node.
  scrub:
    environment:
      VECTRON_PD_TLS_CERT: "/etc/vectron-scrub/operator-scrubber.pem"
      VECTRON_PD_TLS_KEY: "/etc/vectron-scrub/operator-scrubber.pem"
      VECTRON_PD_TLS_CA: "/etc/vectron-scrub/ca.pem"
    volumes:
      - /etc/vectron-scrub:/etc/vectron-scrub:ro
