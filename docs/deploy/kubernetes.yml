# Three nodes and a scrubber with TLS, for Kubernetes 1.31 or later.
# Replace the registry, and follow docs/start/containers.md.
apiVersion: v1
kind: Service
metadata:
  name: vectron-pd
spec:
  clusterIP: None
  # Nodes become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector: {app: vectron-pd}
  ports:
    - {name: grpc, port: 6001}
    - {name: raft, port: 7001}
    - {name: http, port: 8001}
---
# Only the nodes, the scrubber, labelled clients in this namespace and Prometheus may reach the nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: vectron-pd
spec:
  podSelector:
    matchLabels: {app: vectron-pd}
  ingress:
    - from:
        - podSelector: {matchLabels: {app: vectron-pd}}
    - from:
        - podSelector: {matchLabels: {app: vectron-pd-scrub}}
        - podSelector: {matchLabels: {vectron-pd-client: "true"}}
      # The proxies check the nodes' health on port 8001.
      ports: [{port: 6001}, {port: 8001}]
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
      ports: [{port: 8001}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: vectron-pd
spec:
  maxUnavailable: 1
  # By default, no pod can be evicted while two are not ready, not even those two.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: vectron-pd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vectron-pd
spec:
  serviceName: vectron-pd
  replicas: 3
  ordinals: {start: 1}
  # No node is ready alone, so they must start together.
  podManagementPolicy: Parallel
  # A rolling update of parallel pods ignores the disruption budget, and can stop a node while another is down.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: vectron-pd}
  template:
    metadata:
      labels: {app: vectron-pd}
    spec:
      terminationGracePeriodSeconds: 20
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise every start would make the files readable by the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: vectron-pd}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app: vectron-pd}
      containers:
        - name: pd
          image: registry.example.com/vectron-placementdriver:4.0.0
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - {name: VECTRON_PD_NODE_ID, value: "$(NODE)"}
            - name: VECTRON_PD_INITIAL_MEMBERS
              value: "1:vectron-pd-1.vectron-pd:7001,2:vectron-pd-2.vectron-pd:7001,3:vectron-pd-3.vectron-pd:7001"
            - {name: VECTRON_PD_GRPC_ADDR, value: "0.0.0.0:6001"}
            - {name: VECTRON_PD_RAFT_ADDR, value: "0.0.0.0:7001"}
            - {name: VECTRON_PD_HTTP_ADDR, value: "0.0.0.0:8001"}
            # HAProxy needs the full name. Change cluster.local if your cluster has another domain.
            - name: VECTRON_PD_ADVERTISE_GRPC_ADDR
              value: "vectron-pd-$(NODE).vectron-pd.$(NAMESPACE).svc.cluster.local:6001"
            - {name: VECTRON_PD_TLS_CERT, value: "/tls/node-$(NODE).pem"}
            - {name: VECTRON_PD_TLS_KEY, value: "/tls/node-$(NODE).pem"}
            - {name: VECTRON_PD_TLS_CA, value: "/tls/ca.pem"}
            - {name: VECTRON_PD_STALE_ROUTES, value: "10m"}
            - {name: VECTRON_PD_BACKUP_DIR, value: "/backups"}
          ports:
            - {name: grpc, containerPort: 6001}
            - {name: raft, containerPort: 7001}
            - {name: http, containerPort: 8001}
          # A node with a large state may need a while to load it.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 150
          # Do not use /readyz here: without a majority, Kubernetes would restart the nodes that are left.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: backups, mountPath: /backups}
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /tls}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: tls, secret: {secretName: vectron-pd-node}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
    - metadata: {name: backups}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
# Compares the copies on the workers all the time. It must reach the workers' gRPC addresses.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: vectron-pd-scrub
spec:
  replicas: 1
  # Two scrubbers must not overlap, because each could crash a worker.
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: vectron-pd-scrub}
  template:
    metadata:
      labels: {app: vectron-pd-scrub}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: scrub
          image: registry.example.com/vectron-placementdriver:4.0.0
          command: [vectron-pd, scrub, --all, --follow]
          env:
            - name: VECTRON_PD_ADDRESS
              value: "vectron-pd-1.vectron-pd:6001,vectron-pd-2.vectron-pd:6001,vectron-pd-3.vectron-pd:6001"
            - {name: VECTRON_PD_TLS_CERT, value: "/tls/scrubber-main.pem"}
            - {name: VECTRON_PD_TLS_KEY, value: "/tls/scrubber-main.pem"}
            - {name: VECTRON_PD_TLS_CA, value: "/tls/ca.pem"}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tls, mountPath: /tls}
      volumes:
        - {name: tls, secret: {secretName: vectron-pd-scrubber}}
