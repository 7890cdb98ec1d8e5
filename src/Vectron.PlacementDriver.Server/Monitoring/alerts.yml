# Alerts for a placement driver cluster that Prometheus scrapes as one job, of any name. Every node exports the same cluster
# state, so alerts about workers and shards use the maximum over the nodes. alerts.test.yml shows when each one fires.
groups:
  - name: vectron-placementdriver
    rules:
      # A stopped node exports nothing, so this alert and VectronNodeDown recognize jobs and nodes by what they exported earlier.
      - alert: VectronClusterDown
        expr: >-
          (group by (job) (last_over_time(vectron_pd_build_info[1d])) unless group by (job) (vectron_pd_build_info))
          or on () absent(vectron_pd_build_info)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ or $labels.job \"the placement driver\" }} answers"
          description: "The driver is down, or Prometheus cannot scrape it. Start the nodes on their own data directories."
          runbook_url: docs/reference/alerts.md#vectronclusterdown

      - alert: VectronNoLeader
        expr: sum by (job) (vectron_pd_role{role="leader"}) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader: writes and linearizable reads fail"
          description: "A majority of the nodes must run and reach one another on their raft addresses. Each node's /readyz gives the reason."
          runbook_url: docs/reference/alerts.md#vectronnoleader

      - alert: VectronNodeDown
        expr: (up == 0 and on (job, instance) last_over_time(vectron_pd_build_info[1d])) or up{job="vectron-pd"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer: a cluster of three cannot tolerate another failure"
          description: "If it has stopped, start it on its own data directory. If the directory is lost, see 'A node lost its data directory' in docs/reference/disasters.md."
          runbook_url: docs/reference/alerts.md#vectronnodedown

      # A deleted pod has no "up" series. So compare the leader's count of members with the nodes that Prometheus still knows.
      - alert: VectronNodeMissing
        expr: >-
          max by (job) (count by (job, instance) (vectron_pd_peer_reachable)) + 1
          - count by (job) (group by (job, instance) (up and on (job, instance) last_over_time(vectron_pd_build_info[1d]))) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Service discovery lacks {{ $value }} of the members of {{ $labels.job }}"
          description: "'vectron-pd members' shows which. Make Prometheus scrape it, or start it if it has stopped."
          runbook_url: docs/reference/alerts.md#vectronnodemissing

      - alert: VectronNodeNotServing
        expr: vectron_pd_serving == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} runs but does not serve"
          description: "Its /readyz gives the reason."
          runbook_url: docs/reference/alerts.md#vectronnodenotserving

      - alert: VectronStatesDiffer
        # A node's series starts at 1 with its first finding, which increase() does not see.
        expr: >-
          increase(vectron_pd_states_differing_total[1h]) > 0
          or (vectron_pd_states_differing_total > 0 unless vectron_pd_states_differing_total offset 1h)
          or vectron_pd_quarantines_total > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports a node whose state differs from the majority's"
          description: "The node that differs takes itself out of service. Keep its data directory, which may hold the only copy of some writes, and do what its log says."
          runbook_url: docs/reference/alerts.md#vectronstatesdiffer

      - alert: VectronPeerUnreachable
        expr: vectron_pd_peer_reachable == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The leader {{ $labels.instance }} cannot reach node {{ $labels.peer }}"
          description: "The node is down, or its raft address is unreachable."
          runbook_url: docs/reference/alerts.md#vectronpeerunreachable

      - alert: VectronPeerLagging
        expr: vectron_pd_node_violations{check="lag"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is far behind in receiving or applying the log"
          description: "Its disk, network or processor cannot keep up. It adds no fault tolerance until it has caught up."
          runbook_url: docs/reference/alerts.md#vectronpeerlagging

      - alert: VectronLeadershipUnstable
        expr: increase(vectron_pd_raft_leader_changes_total[15m]) > 8
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} saw {{ $value | humanize }} changes of leader in 15 minutes"
          description: "Look for disk stalls, CPU starvation or packet loss. If you cannot fix the cause, raise -election-timeout-min and -election-timeout-max."
          runbook_url: docs/reference/alerts.md#vectronleadershipunstable

      - alert: VectronFlushSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(vectron_pd_wal_flush_duration_milliseconds_bucket[5m]))) > 200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Flushing the log of {{ $labels.instance }} takes {{ $value | humanize }} ms at the 99th percentile"
          description: "Every write waits for it. vectron-pd doctor tells a slow disk from an overloaded node."
          runbook_url: docs/reference/alerts.md#vectronflushslow

      - alert: VectronQueueFilling
        expr: vectron_pd_proposal_queue_length / vectron_pd_proposal_queue_capacity > 0.8
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the write queue of {{ $labels.instance }} is in use"
          description: "Writes arrive faster than they are committed; they are refused when the queue is full."
          runbook_url: docs/reference/alerts.md#vectronqueuefilling

      - alert: VectronWritesRefused
        expr: rate(vectron_pd_proposal_queue_full_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} writes a second: its queue is full"
          description: "Find the client that sends the writes. -max-queue sets the queue's size."
          runbook_url: docs/reference/alerts.md#vectronwritesrefused

      - alert: VectronOverloaded
        expr: sum by (job, instance, what) (rate(vectron_pd_rpc_shed_total[5m])) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} {{ $labels.what }} a second: it cannot keep up"
          description: "Its log names the heaviest callers. Slow them down, or give the nodes faster machines."
          runbook_url: docs/reference/alerts.md#vectronoverloaded

      - alert: VectronCallsFailing
        expr: >-
          sum by (job, instance) (rate(vectron_pd_rpc_duration_seconds_count{status=~"Internal|Unavailable|DeadlineExceeded|Unknown"}[5m]))
          / sum by (job, instance) (rate(vectron_pd_rpc_duration_seconds_count[5m])) > 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the calls to {{ $labels.instance }} fail"
          description: "These are server-side errors. The node logs each one at level debug."
          runbook_url: docs/reference/alerts.md#vectroncallsfailing

      - alert: VectronShardsCannotWrite
        expr: sum by (job) (max by (job, level) (vectron_pd_shards_redundancy{level=~"no_majority|none"})) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} shards have lost the majority of their replicas"
          description: >-
            Bring their workers back: the driver cannot repair a shard without a majority.
            {{- with printf "max by (collection) (vectron_pd_affected_collection{job=%q,check='shards-no-majority'})"
            $labels.job | query }} Collections (at most ten):
            {{- range sortByLabel "collection" . }} {{ label "collection" . | printf "%q" }}{{ end }}{{ end }}
          runbook_url: docs/reference/alerts.md#vectronshardscannotwrite

      - alert: VectronShardsReduced
        expr: max by (job) (vectron_pd_shards_redundancy{level="reduced"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards have had reduced redundancy for 15 minutes"
          description: >-
            Replicas are missing, stopped or incomplete. vectron-pd doctor names the running repair, or says why there
            is none. A damaged copy may need vectron-pd repair.
            {{- with printf "max by (collection) (vectron_pd_affected_collection{job=%q,check='shards-under-replicated'})"
            $labels.job | query }} Collections (at most ten):
            {{- range sortByLabel "collection" . }} {{ label "collection" . | printf "%q" }}{{ end }}{{ end }}
          runbook_url: docs/reference/alerts.md#vectronshardsreduced

      # Unlike vectron_pd_shards_without_leader, this check leaves out new shards that are still starting.
      - alert: VectronShardsWithoutLeader
        expr: max by (job) (vectron_pd_violations{check="shards-leaderless"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards have no serving leader"
          description: >-
            Their workers have not elected or reported one. Check the workers' logs.
            {{- with printf "max by (collection) (vectron_pd_affected_collection{job=%q,check='shards-leaderless'})"
            $labels.job | query }} Collections (at most ten):
            {{- range sortByLabel "collection" . }} {{ label "collection" . | printf "%q" }}{{ end }}{{ end }}
          runbook_url: docs/reference/alerts.md#vectronshardswithoutleader

      - alert: VectronWorkersUnhealthy
        expr: max by (job) (sum by (job, instance) (vectron_pd_workers{healthy="false"})) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} workers are silent, down or retired"
          description: "Run vectron-pd doctor before you restart them: they may run, and be cut off or overloaded."
          runbook_url: docs/reference/alerts.md#vectronworkersunhealthy

      - alert: VectronWorkersImpaired
        expr: max by (job) (vectron_pd_workers_impaired) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} workers are impaired: they have hung replicas or get empty lists"
          description: "vectron-pd doctor names them and says what to do."
          runbook_url: docs/reference/alerts.md#vectronworkersimpaired

      - alert: VectronHealthError
        expr: max by (job, check) (vectron_pd_violations{severity="error"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The check {{ $labels.check }} has reported errors for 15 minutes, now {{ $value }}"
          description: >-
            vectron-pd doctor names the shards, workers or nodes, and the running repair, or says why there is none. A
            damaged copy may need vectron-pd repair.
          runbook_url: docs/reference/alerts.md#vectronhealtherror

      # Two warnings describe a choice, not a fault: three workers with three replicas ("room"), and a single node.
      # An overdue scrub has its own alert. Some shards are always starting while tenants sign up.
      - alert: VectronHealthWarning
        expr: max by (job, check) (vectron_pd_violations{severity="warning",check!~"room|node-redundancy|scrub-overdue|shards-starting"}) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "The check {{ $labels.check }} has reported warnings for an hour, now {{ $value }}"
          description: "vectron-pd doctor names the shards, workers or nodes, and says what to do."
          runbook_url: docs/reference/alerts.md#vectronhealthwarning

      - alert: VectronScrubOverdue
        expr: max by (job) (vectron_pd_violations{check="scrub-overdue"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shards of {{ $labels.job }} have had no clean scrub for two days"
          description: "Their damaged copies are neither found nor repaired. Check that vectron-pd scrub --all --follow runs, and read its output."
          runbook_url: docs/reference/alerts.md#vectronscruboverdue

      - alert: VectronLimitNear
        expr: max by (job, limit) (vectron_pd_limit_usage) >= 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} uses {{ $value | humanizePercentage }} of its limit {{ $labels.limit }}"
          description: "At the limit, new collections or workers are refused. vectron-pd doctor says what to do."
          runbook_url: docs/reference/alerts.md#vectronlimitnear

      - alert: VectronClientCertificateExpiring
        expr: max by (job) (vectron_pd_client_certificates{state="expiring"}) > 0
        # The nodes forget a client after ten minutes, so a longer wait would miss a job that connects now and then.
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificates of {{ $value }} clients of {{ $labels.job }} expire soon"
          description: "vectron-pd doctor names them. Renew their certificates, and reload their proxies."
          runbook_url: docs/reference/alerts.md#vectronclientcertificateexpiring

      - alert: VectronClientCertificateRefused
        expr: max by (job) (vectron_pd_client_certificates{state="refused"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} clients of {{ $labels.job }} are refused, because their certificates have expired"
          description: "vectron-pd doctor names them. Renew their certificates, and reload their proxies."
          runbook_url: docs/reference/alerts.md#vectronclientcertificaterefused

      - alert: VectronFrozen
        expr: max by (job) (vectron_pd_frozen) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} is frozen: nothing is placed, moved or removed"
          description: "Its state may be older than what the workers know. vectron-pd scheduling says why and what it waits for; see docs/operate/backups.md#after-a-restore-the-freeze."
          runbook_url: docs/reference/alerts.md#vectronfrozen

      - alert: VectronSnapshotFailing
        expr: increase(vectron_pd_snapshots_failed_total[30m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write a snapshot: its log grows until it can"
          description: "Its log says why; most often the disk is full."
          runbook_url: docs/reference/alerts.md#vectronsnapshotfailing

      - alert: VectronBackupOld
        expr: vectron_pd_backup_age_seconds > 2 * vectron_pd_backup_interval_seconds + 300 and vectron_pd_backup_interval_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has missed a scheduled backup"
          description: "Its log says why; most often the disk is full or -backup-dir is not writable."
          runbook_url: docs/reference/alerts.md#vectronbackupold

      - alert: VectronDiskFilling
        expr: vectron_pd_disk_free_bytes / vectron_pd_disk_size_bytes and on (job, instance) vectron_pd_node_violations{check="disk"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free"
          description: "A node whose disk is full stops rather than lose anything."
          runbook_url: docs/reference/alerts.md#vectrondiskfilling

      # A forecast from less than six hours would mistake a first load for a trend.
      - alert: VectronPoolFilling
        expr: >-
          max by (job, pool) (
          predict_linear(vectron_pd_pool_disk_used_bytes[1d], 7 * 86400) / vectron_pd_pool_disk_limit_bytes
          and vectron_pd_pool_disk_used_bytes offset 6h) >= 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disks of pool {{ $labels.pool }} will be full within a week"
          description: "At the high-water mark, repairs stop. See 'vectron-pd pools', and add workers to the pool."
          runbook_url: docs/reference/alerts.md#vectronpoolfilling

      - alert: VectronAuditLinesDropped
        expr: increase(vectron_pd_log_lines_dropped_total{kind="audit"}[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} served calls that are missing from its audit log"
          description: "Its standard output is not read or cannot be written. Check the log collector."
          runbook_url: docs/reference/alerts.md#vectronauditlinesdropped

      - alert: VectronLogLinesDropped
        expr: increase(vectron_pd_log_lines_dropped_total{kind="other"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has dropped log lines"
          description: "Its standard output is not read or cannot be written. Check the log collector."
          runbook_url: docs/reference/alerts.md#vectronloglinesdropped

      - alert: VectronVersionsDiffer
        expr: count by (job) (count by (job, version) (vectron_pd_build_info)) > 1
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "The nodes of {{ $labels.job }} have run {{ $value }} different versions for an hour"
          description: "Finish the upgrade, or roll it back."
          runbook_url: docs/reference/alerts.md#vectronversionsdiffer
