# Alerts for a placement driver cluster that Prometheus scrapes as one job. Every node shows the same cluster state, so
# what is about workers and shards is taken from the node that shows most of it. alerts.test.yml says when each one fires.
groups:
  - name: vectron-placementdriver
    rules:
      - alert: VectronNoLeader
        expr: sum by (job) (vectron_pd_role{role="leader"}) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader: no write and no linearizable read is served"
          description: "A majority of the nodes must run and reach one another on their raft addresses. Ask each node's /readyz what it waits for."

      - alert: VectronNodeDown
        expr: up{job="vectron-pd"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer: a cluster of three survives no further loss"
          description: "Start it again on its own data directory. If the directory is lost, see 'A node lost its data directory' in docs/recovery.md."

      - alert: VectronNodeNotServing
        expr: vectron_pd_serving == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} runs but does not serve"
          description: "Its /readyz says what it waits for."

      - alert: VectronStatesDiffer
        # The series of a node begins with its first finding, at 1, of which increase() sees nothing.
        expr: >-
          increase(vectron_pd_states_differing_total[1h]) > 0
          or (vectron_pd_states_differing_total > 0 unless vectron_pd_states_differing_total offset 1h)
          or vectron_pd_quarantines_total > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found, or has, a state that differs from the majority's"
          description: "The node that differs takes itself out of service. Keep its data directory, which may hold the only copy of some writes, and do what its log says."

      - alert: VectronPeerUnreachable
        expr: vectron_pd_peer_reachable == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The leader {{ $labels.instance }} cannot reach node {{ $labels.peer }}"
          description: "It is down, or the network between their raft addresses is."

      - alert: VectronPeerLagging
        expr: vectron_pd_peer_lag > 20000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} is {{ $value }} entries behind the leader"
          description: "Its disk or network cannot keep up. It does not help the cluster to survive a loss until it has caught up."

      - alert: VectronApplyLagging
        expr: vectron_pd_raft_apply_lag > 5000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} committed entries behind in applying them"
          description: "Reads through it wait. Look at the time of apply and at its processor."

      - alert: VectronLeadershipUnstable
        expr: increase(vectron_pd_raft_leader_changes_total[15m]) > 8
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value | humanize }} changes of leader in 15 minutes"
          description: "A disk that stalls, a processor that starves or a network that drops; raise -election-timeout-min and -max if it cannot be helped."

      - alert: VectronFlushSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(vectron_pd_wal_flush_duration_milliseconds_bucket[5m]))) > 200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Flushing the log of {{ $labels.instance }} takes {{ $value | humanize }} ms at the 99th percentile"
          description: "Every write waits for it. Give the data directory a disk of its own."

      - alert: VectronQueueFilling
        expr: vectron_pd_proposal_queue_length / vectron_pd_proposal_queue_capacity > 0.8
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the write queue of {{ $labels.instance }} is taken"
          description: "Writes arrive faster than they are committed; when it is full they are refused."

      - alert: VectronWritesRefused
        expr: rate(vectron_pd_proposal_queue_full_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} writes a second: its queue is full"
          description: "Find who writes so much; -max-queue bounds what may wait."

      - alert: VectronOverloaded
        expr: sum by (job, instance, what) (rate(vectron_pd_rpc_shed_total[1m])) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} {{ $labels.what }} a second: it cannot keep up"
          description: "More is asked of it than it can carry out. Find who asks so much, or give the nodes faster machines."

      - alert: VectronCallsFailing
        expr: >-
          sum by (job, instance) (rate(vectron_pd_rpc_duration_seconds_count{status=~"Internal|Unavailable|DeadlineExceeded|Unknown"}[5m]))
          / sum by (job, instance) (rate(vectron_pd_rpc_duration_seconds_count[5m])) > 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.instance }} fail"
          description: "By no fault of the callers. The node's log at level debug names each."

      - alert: VectronShardsCannotWrite
        expr: sum by (job) (max by (job, level) (vectron_pd_shards_redundancy{level=~"no_majority|none"})) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} shards have lost the majority of their replicas"
          description: "Bring their workers back: the placement driver changes nothing about a shard without a majority."

      - alert: VectronShardsReduced
        expr: max by (job) (vectron_pd_shards_redundancy{level="reduced"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards have had fewer live replicas than asked for, for 15 minutes"
          description: "Workers are down, or there are too few of them for the replication factor."

      - alert: VectronShardsWithoutLeader
        expr: max by (job) (vectron_pd_shards_without_leader) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards have no healthy leader"
          description: "Their workers have not elected or reported one: look at the workers."

      - alert: VectronWorkersUnhealthy
        expr: max by (job) (sum by (job, instance) (vectron_pd_workers{healthy="false"})) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} workers have not been heard from"
          description: "Start them again, or remove those that will not come back."

      - alert: VectronWorkersImpaired
        expr: max by (job) (vectron_pd_workers_impaired) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} workers send heartbeats, but do not serve all their shards or are told nothing"
          description: "vectron-pd doctor names them and says what to do."

      - alert: VectronFrozen
        expr: max by (job) (vectron_pd_frozen) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} is frozen: nothing is placed, moved or removed"
          description: "Its state may be older than the world. vectron-pd scheduling says why and what it waits for; see 'After a restore' in docs/recovery.md."

      - alert: VectronSnapshotFailing
        expr: increase(vectron_pd_snapshots_failed_total[30m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write a snapshot: its log grows until it can"
          description: "Its log says why; most often the disk is full."

      - alert: VectronBackupOld
        expr: vectron_pd_backup_age_seconds > 2 * vectron_pd_backup_interval_seconds + 300 and vectron_pd_backup_interval_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has missed a scheduled backup"
          description: "Its log says why; most often the disk is full or -backup-dir is not writable."

      - alert: VectronDiskFilling
        expr: vectron_pd_disk_free_bytes / vectron_pd_disk_size_bytes < 0.1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free"
          description: "A node whose disk is full stops rather than lose anything."

      - alert: VectronVersionsDiffer
        expr: count by (job) (count by (job, version) (vectron_pd_build_info)) > 1
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "The nodes of {{ $labels.job }} have run {{ $value }} different versions for an hour"
          description: "Finish the upgrade, or take it back."
