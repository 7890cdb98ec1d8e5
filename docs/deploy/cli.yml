# Runs an operator's commands inside the cluster's network. Replace the registry, and follow docs/start/containers.md.
apiVersion: v1
kind: Pod
metadata:
  name: vectron-pd-cli
  labels: {vectron-pd-client: "true"}
spec:
  restartPolicy: Never
  # As a container's first process, sleep ignores the signal to stop.
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: cli
      image: registry.example.com/vectron-placementdriver:4.0.0
      command: [sleep, infinity]
      env:
        - name: VECTRON_PD_ADDRESS
          value: "vectron-pd-1.vectron-pd:6001,vectron-pd-2.vectron-pd:6001,vectron-pd-3.vectron-pd:6001"
        - {name: VECTRON_PD_TLS_CERT, value: "/tls/operator.pem"}
        - {name: VECTRON_PD_TLS_KEY, value: "/tls/operator.pem"}
        - {name: VECTRON_PD_TLS_CA, value: "/tls/ca.pem"}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: tls, mountPath: /tls}
  volumes:
    # A cluster without TLS has no such Secret.
    - {name: tls, secret: {secretName: vectron-pd-cli, optional: true}}
