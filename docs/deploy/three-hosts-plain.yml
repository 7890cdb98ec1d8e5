# Turns TLS off for three-hosts.yml. Whoever reaches a node may then delete every collection.
# Save it as compose.override.yml, and follow docs/deploy/README.md.
services:
  pd:
    environment:
      VECTRON_PD_INSECURE: "true"
      VECTRON_PD_TLS_CERT: ""
      VECTRON_PD_TLS_KEY: ""
      VECTRON_PD_TLS_CA: ""
      VECTRON_PD_AUTH_TOKENS: ""

  scrub:
    environment:
      VECTRON_PD_TLS_CERT: ""
      VECTRON_PD_TLS_KEY: ""
      VECTRON_PD_TLS_CA: ""

  cli:
    environment:
      VECTRON_PD_TLS_CERT: ""
      VECTRON_PD_TLS_KEY: ""
      VECTRON_PD_TLS_CA: ""
