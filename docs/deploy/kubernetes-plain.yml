# Turns TLS off for kubernetes.yml. Whoever passes the NetworkPolicy may then delete every collection.
# Save it beside that file as kustomization.yml, and follow docs/deploy/README.md.
resources: [kubernetes.yml]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: vectron-pd}
      spec:
        template:
          spec:
            containers:
              - name: pd
                env:
                  - {name: VECTRON_PD_INSECURE, value: "true"}
                  - {name: VECTRON_PD_TLS_CERT, value: ""}
                  - {name: VECTRON_PD_TLS_KEY, value: ""}
                  - {name: VECTRON_PD_TLS_CA, value: ""}
                volumeMounts:
                  - {mountPath: /tls, $patch: delete}
            volumes:
              - {name: tls, $patch: delete}
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: vectron-pd-scrub}
      spec:
        template:
          spec:
            containers:
              - name: scrub
                env:
                  - {name: VECTRON_PD_TLS_CERT, value: ""}
                  - {name: VECTRON_PD_TLS_KEY, value: ""}
                  - {name: VECTRON_PD_TLS_CA, value: ""}
                volumeMounts:
                  - {mountPath: /tls, $patch: delete}
            volumes:
              - {name: tls, $patch: delete}
