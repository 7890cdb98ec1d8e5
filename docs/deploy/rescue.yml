# Mounts the volumes of node 1 while that node is down. Replace the registry, and follow docs/start/containers.md.
apiVersion: v1
kind: Pod
metadata:
  name: rescue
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
    - name: rescue
      image: registry.example.com/vectron-placementdriver:4.0.0
      command: [sleep, infinity]
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: backups, mountPath: /backups}
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data-vectron-pd-1}}
    - {name: backups, persistentVolumeClaim: {claimName: backups-vectron-pd-1}}
