# kubernetes.yml with TLS. Follow docs/deploy/README.md.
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
                  # Keeps NODE ahead of the variables that use it.
                  - {name: NODE}
                  - {name: VECTRON_PD_INSECURE, value: "false"}
                  - {name: VECTRON_PD_TLS_CERT, value: "/tls/node-$(NODE).pem"}
                  - {name: VECTRON_PD_TLS_KEY, value: "/tls/node-$(NODE).pem"}
                  - {name: VECTRON_PD_TLS_CA, value: "/tls/ca.pem"}
                volumeMounts:
                  - {name: tls, mountPath: /tls}
            volumes:
              - {name: tls, secret: {secretName: vectron-pd-node}}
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
                  - {name: VECTRON_PD_TLS_CERT, value: "/tls/operator-scrubber.pem"}
                  - {name: VECTRON_PD_TLS_KEY, value: "/tls/operator-scrubber.pem"}
                  - {name: VECTRON_PD_TLS_CA, value: "/tls/ca.pem"}
                volumeMounts:
                  - {name: tls, mountPath: /tls}
            volumes:
              - {name: tls, secret: {secretName: vectron-pd-operator-scrubber}}
