# A patch for a StatefulSet of workers that has the sidecar of docs/start/containers.md. Follow that page.
spec:
  template:
    metadata:
      # The nodes' NetworkPolicy admits pods with this label.
      labels: {vectron-pd-client: "true"}
    spec:
      initContainers:
        - name: pd-proxy
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          # Each sidecar sees only its own pod's certificate, and the worker sees none. The file is named after the
          # worker's -raft-addr, so replace "workers" and "default" with your Service and namespace.
          # Nothing reloads the sidecar after a renewal, and Kubernetes updates these files only when it restarts.
          volumeMounts:
            - name: pd-tls
              mountPath: /tls/proxy.pem
              subPathExpr: worker-$(POD).workers.default.svc.cluster.local_9191.pem
            - {name: pd-tls, mountPath: /tls/ca.pem, subPath: ca.pem}
      volumes:
        - {name: pd-proxy, configMap: {name: vectron-pd-worker-proxy}}
        - {name: pd-tls, secret: {secretName: vectron-pd-worker}}
