# promtool test rules alerts.test.yml
rule_files:
  - alerts.yml

evaluation_interval: 15s

tests:
  - name: a healthy cluster raises no alert
    interval: 15s
    input_series:
      - {series: 'up{job="vectron-pd",instance="pd1:8001"}', values: '1x80'}
      - {series: 'vectron_pd_role{job="vectron-pd",instance="pd1:8001",role="leader"}', values: '1x80'}
      - {series: 'vectron_pd_role{job="vectron-pd",instance="pd2:8001",role="leader"}', values: '0x80'}
      - {series: 'vectron_pd_serving{job="vectron-pd",instance="pd1:8001"}', values: '1x80'}
      - {series: 'up{job="database",instance="db1:9187"}', values: '0x80'}
      - {series: 'vectron_pd_build_info{job="vectron-pd",instance="pd1:8001"}', values: '1x80'}
      - {series: 'vectron_pd_node_violations{job="vectron-pd",instance="pd1:8001",check="lag"}', values: '0x80'}
      - {series: 'vectron_pd_shards_redundancy{job="vectron-pd",instance="pd1:8001",level="full"}', values: '16x80'}
      - {series: 'vectron_pd_shards_redundancy{job="vectron-pd",instance="pd1:8001",level="none"}', values: '0x80'}
      - {series: 'vectron_pd_disk_free_bytes{job="vectron-pd",instance="pd1:8001"}', values: '500x80'}
      - {series: 'vectron_pd_disk_size_bytes{job="vectron-pd",instance="pd1:8001"}', values: '1000x80'}
    promql_expr_test:
      - {expr: 'ALERTS', eval_time: 15m, exp_samples: []}

  - name: no leader for longer than an election takes
    interval: 5s
    input_series:
      - {series: 'vectron_pd_role{job="vectron-pd",instance="pd1:8001",role="leader"}', values: '1 0x20'}
      - {series: 'vectron_pd_role{job="vectron-pd",instance="pd2:8001",role="leader"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 1m
        alertname: VectronNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd}
            exp_annotations:
              summary: "vectron-pd has no leader: writes and linearizable reads fail"
              description: "A majority of the nodes must run and reach one another on their raft addresses. Each node's /readyz gives the reason."
              runbook_url: docs/reference/alerts.md#vectronnoleader

  - name: shards that two nodes count are counted once
    interval: 15s
    input_series:
      - {series: 'vectron_pd_shards_redundancy{job="vectron-pd",instance="pd1:8001",level="none"}', values: '2x20'}
      - {series: 'vectron_pd_shards_redundancy{job="vectron-pd",instance="pd2:8001",level="none"}', values: '2x20'}
      - {series: 'vectron_pd_shards_redundancy{job="vectron-pd",instance="pd1:8001",level="no_majority"}', values: '3x20'}
      - {series: 'vectron_pd_shards_redundancy{job="vectron-pd",instance="pd2:8001",level="no_majority"}', values: '3x20'}
      - series: 'vectron_pd_affected_collection{job="vectron-pd",instance="pd1",check="shards-no-majority",collection="b"}'
        values: '1x20'
      - series: 'vectron_pd_affected_collection{job="vectron-pd",instance="pd2",check="shards-no-majority",collection="b"}'
        values: '1x20'
      - series: 'vectron_pd_affected_collection{job="vectron-pd",instance="pd1",check="shards-no-majority",collection="a"}'
        values: '1x20'
      - series: 'vectron_pd_affected_collection{job="vectron-pd",instance="pd1",check="shards-leaderless",collection="c"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 3m
        alertname: VectronShardsCannotWrite
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd}
            exp_annotations:
              summary: "5 shards have lost the majority of their replicas"
              description: >-
                Bring their workers back: the driver cannot repair a shard without a majority.
                Collections (at most ten): "a" "b"
              runbook_url: docs/reference/alerts.md#vectronshardscannotwrite

  - name: a leader that cannot reach another node
    interval: 15s
    input_series:
      - {series: 'vectron_pd_peer_reachable{job="vectron-pd",instance="pd1:8001",peer="2"}', values: '1x20'}
      - {series: 'vectron_pd_peer_reachable{job="vectron-pd",instance="pd1:8001",peer="3"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: VectronPeerUnreachable
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001", peer: "3"}
            exp_annotations:
              summary: "The leader pd1:8001 cannot reach node 3"
              description: "The node is down, or its raft address is unreachable."
              runbook_url: docs/reference/alerts.md#vectronpeerunreachable

  - name: server-side errors
    interval: 15s
    input_series:
      - {series: 'vectron_pd_rpc_duration_seconds_count{job="vectron-pd",instance="pd1:8001",method="GetWorker",status="OK"}', values: '0+90x40'}
      - {series: 'vectron_pd_rpc_duration_seconds_count{job="vectron-pd",instance="pd1:8001",method="GetWorker",status="Unavailable"}', values: '0+10x40'}
      - {series: 'vectron_pd_rpc_duration_seconds_count{job="vectron-pd",instance="pd2:8001",method="GetWorker",status="OK"}', values: '0+90x40'}
      - {series: 'vectron_pd_rpc_duration_seconds_count{job="vectron-pd",instance="pd2:8001",method="GetWorker",status="NotFound"}', values: '0+90x40'}
    alert_rule_test:
      - eval_time: 8m
        alertname: VectronCallsFailing
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "10% of the calls to pd1:8001 fail"
              description: "These are server-side errors. The node logs each one at level debug."
              runbook_url: docs/reference/alerts.md#vectroncallsfailing

  - name: a cluster that was restored, or met a worker that knows better
    interval: 15s
    input_series:
      - {series: 'vectron_pd_frozen{job="vectron-pd",instance="pd1:8001"}', values: '0x4 1x20'}
      - {series: 'vectron_pd_frozen{job="vectron-pd",instance="pd2:8001"}', values: '0x24'}
    alert_rule_test:
      - {eval_time: 1m, alertname: VectronFrozen, exp_alerts: []}
      - eval_time: 2m
        alertname: VectronFrozen
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd}
            exp_annotations:
              summary: "vectron-pd is frozen: nothing is placed, moved or removed"
              description: "Its state may be older than what the workers know. vectron-pd scheduling says why and what it waits for; see docs/operate/backups.md#after-a-restore-the-freeze."
              runbook_url: docs/reference/alerts.md#vectronfrozen

  - name: disk and queue
    interval: 15s
    input_series:
      - {series: 'vectron_pd_disk_free_bytes{job="vectron-pd",instance="pd1:8001"}', values: '50x20'}
      - {series: 'vectron_pd_node_violations{job="vectron-pd",instance="pd1:8001",check="disk"}', values: '1x20'}
      - {series: 'vectron_pd_disk_size_bytes{job="vectron-pd",instance="pd1:8001"}', values: '1000x20'}
      - {series: 'vectron_pd_proposal_queue_length{job="vectron-pd",instance="pd1:8001"}', values: '9000x20'}
      - {series: 'vectron_pd_proposal_queue_capacity{job="vectron-pd",instance="pd1:8001"}', values: '10000x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: VectronDiskFilling
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "5% of the disk of pd1:8001 is free"
              description: "A node whose disk is full stops rather than lose anything."
              runbook_url: docs/reference/alerts.md#vectrondiskfilling
      - eval_time: 3m
        alertname: VectronQueueFilling
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "90% of the write queue of pd1:8001 is in use"
              description: "Writes arrive faster than they are committed; they are refused when the queue is full."
              runbook_url: docs/reference/alerts.md#vectronqueuefilling

  - name: a pool that grows by a tenth of its disks a day, one that stands still, and a first load
    interval: 5m
    input_series:
      - {series: 'vectron_pd_pool_disk_used_bytes{job="vectron-pd",instance="pd1:8001",pool="large"}', values: '1000+1x120'}
      - {series: 'vectron_pd_pool_disk_used_bytes{job="vectron-pd",instance="pd1:8001",pool="default"}', values: '2500x120'}
      - {series: 'vectron_pd_pool_disk_used_bytes{job="vectron-pd",instance="pd1:8001",pool="new"}', values: '_x80 0+20x40'}
      - {series: 'vectron_pd_pool_disk_limit_bytes{job="vectron-pd",instance="pd1:8001",pool="large"}', values: '2880x120'}
      - {series: 'vectron_pd_pool_disk_limit_bytes{job="vectron-pd",instance="pd1:8001",pool="default"}', values: '2880x120'}
      - {series: 'vectron_pd_pool_disk_limit_bytes{job="vectron-pd",instance="pd1:8001",pool="new"}', values: '2880x120'}
    alert_rule_test:
      - {eval_time: 5h, alertname: VectronPoolFilling, exp_alerts: []}
      - eval_time: 9h
        alertname: VectronPoolFilling
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, pool: large}
            exp_annotations:
              summary: "The disks of pool large will be full within a week"
              description: "At the high-water mark, repairs stop. See 'vectron-pd pools', and add workers to the pool."
              runbook_url: docs/reference/alerts.md#vectronpoolfilling

  - name: a node that is down
    interval: 15s
    input_series:
      - {series: 'up{job="vectron-pd",instance="pd1:8001"}', values: '1x4 0x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: VectronNodeDown, exp_alerts: []}
      - eval_time: 3m
        alertname: VectronNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "pd1:8001 does not answer: a cluster of three cannot tolerate another failure"
              description: "If it has stopped, start it on its own data directory. If the directory is lost, see 'A node lost its data directory' in docs/reference/disasters.md."
              runbook_url: docs/reference/alerts.md#vectronnodedown

  - name: a member is down, leaves service discovery, and is then removed from the cluster
    interval: 15s
    input_series:
      - {series: 'up{job="pods",instance="10.0.0.1:8001"}', values: '1x60'}
      - {series: 'up{job="pods",instance="10.0.0.2:8001"}', values: '1x60'}
      - {series: 'up{job="pods",instance="10.0.0.3:8001"}', values: '1x4 0x14 stale'}
      - {series: 'up{job="pods",instance="10.0.0.9:80"}', values: '1x60'}
      - {series: 'vectron_pd_build_info{job="pods",instance="10.0.0.1:8001"}', values: '1x60'}
      - {series: 'vectron_pd_build_info{job="pods",instance="10.0.0.2:8001"}', values: '1x60'}
      - {series: 'vectron_pd_build_info{job="pods",instance="10.0.0.3:8001"}', values: '1x4 stale'}
      - {series: 'vectron_pd_peer_reachable{job="pods",instance="10.0.0.1:8001",peer="2"}', values: '1x60'}
      - {series: 'vectron_pd_peer_reachable{job="pods",instance="10.0.0.1:8001",peer="3"}', values: '1x4 0x34 stale'}
    alert_rule_test:
      - {eval_time: 4m, alertname: VectronNodeMissing, exp_alerts: []}
      - {eval_time: 8m, alertname: VectronNodeDown, exp_alerts: []}
      - eval_time: 8m
        alertname: VectronNodeMissing
        exp_alerts:
          - exp_labels: {severity: critical, job: pods}
            exp_annotations:
              summary: "Service discovery lacks 1 of the members of pods"
              description: "'vectron-pd members' shows which. Make Prometheus scrape it, or start it if it has stopped."
              runbook_url: docs/reference/alerts.md#vectronnodemissing
      - {eval_time: 12m, alertname: VectronNodeMissing, exp_alerts: []}

  - name: a total outage under another job name, beside a cluster that runs
    interval: 15s
    input_series:
      - {series: 'up{job="pods",instance="10.0.0.1:8001"}', values: '1x4 0x20'}
      - {series: 'up{job="pods",instance="10.0.0.9:80"}', values: '0x24'}
      - {series: 'vectron_pd_build_info{job="pods",instance="10.0.0.1:8001"}', values: '1x4 stale'}
      - {series: 'vectron_pd_build_info{job="staging",instance="pd1:8001"}', values: '1x24'}
    alert_rule_test:
      - {eval_time: 1m, alertname: VectronClusterDown, exp_alerts: []}
      - eval_time: 3m
        alertname: VectronClusterDown
        exp_alerts:
          - exp_labels: {severity: critical, job: pods}
            exp_annotations:
              summary: "No node of pods answers"
              description: "The driver is down, or Prometheus cannot scrape it. Start the nodes on their own data directories."
              runbook_url: docs/reference/alerts.md#vectronclusterdown
      - eval_time: 3m
        alertname: VectronNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: pods, instance: "10.0.0.1:8001"}
            exp_annotations:
              summary: "10.0.0.1:8001 does not answer: a cluster of three cannot tolerate another failure"
              description: "If it has stopped, start it on its own data directory. If the directory is lost, see 'A node lost its data directory' in docs/reference/disasters.md."
              runbook_url: docs/reference/alerts.md#vectronnodedown

  - name: no node was ever scraped
    interval: 15s
    input_series:
      - {series: 'up{job="database",instance="db1:9187"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: VectronClusterDown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No node of the placement driver answers"
              description: "The driver is down, or Prometheus cannot scrape it. Start the nodes on their own data directories."
              runbook_url: docs/reference/alerts.md#vectronclusterdown

  - name: a node that runs and does not serve
    interval: 15s
    input_series:
      - {series: 'vectron_pd_serving{job="vectron-pd",instance="pd1:8001"}', values: '1x4 0x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: VectronNodeNotServing, exp_alerts: []}
      - eval_time: 3m
        alertname: VectronNodeNotServing
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "pd1:8001 runs but does not serve"
              description: "Its /readyz gives the reason."
              runbook_url: docs/reference/alerts.md#vectronnodenotserving

  - name: a state that differs, found for the first time
    interval: 15s
    input_series:
      - {series: 'vectron_pd_states_differing_total{job="vectron-pd",instance="pd1:8001",node="3"}', values: '_x120 1x200'}
      - {series: 'vectron_pd_states_differing_total{job="vectron-pd",instance="pd1:8001"}', values: '0x320'}
      - {series: 'vectron_pd_quarantines_total{job="vectron-pd",instance="pd1:8001"}', values: '0x320'}
    alert_rule_test:
      - {eval_time: 29m, alertname: VectronStatesDiffer, exp_alerts: []}
      - eval_time: 31m
        alertname: VectronStatesDiffer
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001", node: "3"}
            exp_annotations:
              summary: "pd1:8001 reports a node whose state differs from the majority's"
              description: "The node that differs takes itself out of service. Keep its data directory, which may hold the only copy of some writes, and do what its log says."
              runbook_url: docs/reference/alerts.md#vectronstatesdiffer

  - name: a node far behind
    interval: 15s
    input_series:
      - {series: 'vectron_pd_node_violations{job="vectron-pd",instance="pd2:8001",check="lag"}', values: '0x4 1x40'}
    alert_rule_test:
      - {eval_time: 5m, alertname: VectronPeerLagging, exp_alerts: []}
      - eval_time: 7m
        alertname: VectronPeerLagging
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd2:8001", check: lag}
            exp_annotations:
              summary: "pd2:8001 is far behind in receiving or applying the log"
              description: "Its disk, network or processor cannot keep up. It adds no fault tolerance until it has caught up."
              runbook_url: docs/reference/alerts.md#vectronpeerlagging

  - name: leadership that moves again and again
    interval: 15s
    input_series:
      - {series: 'vectron_pd_raft_leader_changes_total{job="vectron-pd",instance="pd1:8001"}', values: '0+0.25x80'}
    alert_rule_test:
      - {eval_time: 2m, alertname: VectronLeadershipUnstable, exp_alerts: []}
      - eval_time: 15m
        alertname: VectronLeadershipUnstable
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "pd1:8001 saw 15 changes of leader in 15 minutes"
              description: "Look for disk stalls, CPU starvation or packet loss. If you cannot fix the cause, raise -election-timeout-min and -election-timeout-max."
              runbook_url: docs/reference/alerts.md#vectronleadershipunstable

  - name: a slow disk
    interval: 15s
    input_series:
      - {series: 'vectron_pd_wal_flush_duration_milliseconds_bucket{job="vectron-pd",instance="pd1:8001",le="250"}', values: '0+0x60'}
      - {series: 'vectron_pd_wal_flush_duration_milliseconds_bucket{job="vectron-pd",instance="pd1:8001",le="500"}', values: '0+100x60'}
      - {series: 'vectron_pd_wal_flush_duration_milliseconds_bucket{job="vectron-pd",instance="pd1:8001",le="+Inf"}', values: '0+100x60'}
    alert_rule_test:
      - {eval_time: 2m, alertname: VectronFlushSlow, exp_alerts: []}
      - eval_time: 12m
        alertname: VectronFlushSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "Flushing the log of pd1:8001 takes 497.5 ms at the 99th percentile"
              description: "Every write waits for it. vectron-pd doctor tells a slow disk from an overloaded node."
              runbook_url: docs/reference/alerts.md#vectronflushslow

  - name: writes that are refused
    interval: 15s
    input_series:
      - {series: 'vectron_pd_proposal_queue_full_total{job="vectron-pd",instance="pd1:8001"}', values: '0x40 0+30x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: VectronWritesRefused, exp_alerts: []}
      - eval_time: 20m
        alertname: VectronWritesRefused
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "pd1:8001 refuses 2 writes a second: its queue is full"
              description: "Find the client that sends the writes. -max-queue sets the queue's size."
              runbook_url: docs/reference/alerts.md#vectronwritesrefused

  - name: more calls than can be carried out
    interval: 15s
    input_series:
      - {series: 'vectron_pd_rpc_shed_total{job="vectron-pd",instance="pd1:8001",what="reads"}', values: '0+30x20'}
      - {series: 'vectron_pd_rpc_shed_total{job="vectron-pd",instance="pd1:8001",what="writes"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 15s, alertname: VectronOverloaded, exp_alerts: []}
      - eval_time: 5m
        alertname: VectronOverloaded
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001", what: reads}
            exp_annotations:
              summary: "pd1:8001 refuses 2 reads a second: it cannot keep up"
              description: "Its log names the heaviest callers. Slow them down, or give the nodes faster machines."
              runbook_url: docs/reference/alerts.md#vectronoverloaded

  - name: more calls than can be carried out, at the default scrape interval
    interval: 1m
    input_series:
      - {series: 'vectron_pd_rpc_shed_total{job="vectron-pd",instance="pd1:8001",what="reads"}', values: '0+120x10'}
    alert_rule_test:
      - eval_time: 10m
        alertname: VectronOverloaded
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001", what: reads}
            exp_annotations:
              summary: "pd1:8001 refuses 2 reads a second: it cannot keep up"
              description: "Its log names the heaviest callers. Slow them down, or give the nodes faster machines."
              runbook_url: docs/reference/alerts.md#vectronoverloaded

  - name: shards with fewer live replicas than asked for
    interval: 15s
    input_series:
      - {series: 'vectron_pd_shards_redundancy{job="vectron-pd",instance="pd1:8001",level="reduced"}', values: '0x4 7x100'}
    alert_rule_test:
      - {eval_time: 10m, alertname: VectronShardsReduced, exp_alerts: []}
      - eval_time: 20m
        alertname: VectronShardsReduced
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd}
            exp_annotations:
              summary: "7 shards have had reduced redundancy for 15 minutes"
              description: >-
                Replicas are missing, stopped or incomplete. vectron-pd doctor names the running repair, or says why
                there is none. A damaged copy may need vectron-pd repair.
              runbook_url: docs/reference/alerts.md#vectronshardsreduced

  - name: shards without a leader
    interval: 15s
    input_series:
      - {series: 'vectron_pd_violations{job="vectron-pd",check="shards-leaderless"}', values: '0x4 3x40'}
    alert_rule_test:
      - {eval_time: 2m, alertname: VectronShardsWithoutLeader, exp_alerts: []}
      - eval_time: 4m
        alertname: VectronShardsWithoutLeader
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd}
            exp_annotations:
              summary: "3 shards have no serving leader"
              description: "Their workers have not elected or reported one. Check the workers' logs."
              runbook_url: docs/reference/alerts.md#vectronshardswithoutleader

  - name: tenants that sign up all the time
    interval: 1m
    input_series:
      - {series: 'vectron_pd_shards_without_leader{job="vectron-pd"}', values: '4x70'}
      - {series: 'vectron_pd_violations{job="vectron-pd",check="shards-starting",severity="warning"}', values: '4x70'}
    alert_rule_test:
      - {eval_time: 65m, alertname: VectronShardsWithoutLeader, exp_alerts: []}
      - {eval_time: 65m, alertname: VectronHealthWarning, exp_alerts: []}

  - name: silent workers
    interval: 15s
    input_series:
      - {series: 'vectron_pd_workers{job="vectron-pd",instance="pd1:8001",healthy="false",state="ready"}', values: '0x4 2x40'}
    alert_rule_test:
      - {eval_time: 5m, alertname: VectronWorkersUnhealthy, exp_alerts: []}
      - eval_time: 8m
        alertname: VectronWorkersUnhealthy
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd}
            exp_annotations:
              summary: "2 workers are silent, down or retired"
              description: "Run vectron-pd doctor before you restart them: they may run, and be cut off or overloaded."
              runbook_url: docs/reference/alerts.md#vectronworkersunhealthy

  - name: workers that hang
    interval: 15s
    input_series:
      - {series: 'vectron_pd_workers_impaired{job="vectron-pd",instance="pd1:8001"}', values: '0x4 1x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: VectronWorkersImpaired, exp_alerts: []}
      - eval_time: 4m
        alertname: VectronWorkersImpaired
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd}
            exp_annotations:
              summary: "1 workers are impaired: they have hung replicas or get empty lists"
              description: "vectron-pd doctor names them and says what to do."
              runbook_url: docs/reference/alerts.md#vectronworkersimpaired

  - name: an error that the driver does not repair, and one that it does
    interval: 1m
    input_series:
      - {series: 'vectron_pd_violations{job="vectron-pd",instance="pd1:8001",check="copies-marked",severity="error"}', values: '2x30'}
      - {series: 'vectron_pd_violations{job="vectron-pd",instance="pd2:8001",check="copies-marked",severity="error"}', values: '2x30'}
      - {series: 'vectron_pd_violations{job="vectron-pd",instance="pd1:8001",check="worker-down",severity="error"}', values: '1x10 0x20'}
    alert_rule_test:
      - {eval_time: 14m, alertname: VectronHealthError, exp_alerts: []}
      - eval_time: 16m
        alertname: VectronHealthError
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, check: copies-marked}
            exp_annotations:
              summary: "The check copies-marked has reported errors for 15 minutes, now 2"
              description: >-
                vectron-pd doctor names the shards, workers or nodes, and the running repair, or says why there is none.
                A damaged copy may need vectron-pd repair.
              runbook_url: docs/reference/alerts.md#vectronhealtherror

  - name: a lasting warning, but none for a cluster of three workers
    interval: 1m
    input_series:
      - {series: 'vectron_pd_violations{job="vectron-pd",instance="pd1:8001",check="no-spare",severity="warning"}', values: '5x70'}
      - {series: 'vectron_pd_violations{job="vectron-pd",instance="pd1:8001",check="room",severity="warning"}', values: '1x70'}
    alert_rule_test:
      - {eval_time: 59m, alertname: VectronHealthWarning, exp_alerts: []}
      - eval_time: 61m
        alertname: VectronHealthWarning
        exp_alerts:
          - exp_labels: {severity: info, job: vectron-pd, check: no-spare}
            exp_annotations:
              summary: "The check no-spare has reported warnings for an hour, now 5"
              description: "vectron-pd doctor names the shards, workers or nodes, and says what to do."
              runbook_url: docs/reference/alerts.md#vectronhealthwarning

  - name: a repair of copies that is stuck, but not one that ends in time
    interval: 1m
    input_series:
      - series: 'vectron_pd_violations{job="stuck",instance="pd1:8001",check="copies-repairing",severity="warning"}'
        values: '1x70'
      - series: 'vectron_pd_violations{job="quick",instance="pd1:8001",check="copies-repairing",severity="warning"}'
        values: '1x5 0x65'
    alert_rule_test:
      - eval_time: 61m
        alertname: VectronHealthWarning
        exp_alerts:
          - exp_labels: {severity: info, job: stuck, check: copies-repairing}
            exp_annotations:
              summary: "The check copies-repairing has reported warnings for an hour, now 1"
              description: "vectron-pd doctor names the shards, workers or nodes, and says what to do."
              runbook_url: docs/reference/alerts.md#vectronhealthwarning

  - name: a snapshot that could not be written
    interval: 15s
    input_series:
      - {series: 'vectron_pd_snapshots_failed_total{job="vectron-pd",instance="pd1:8001"}', values: '0x8 1x20'}
    alert_rule_test:
      - {eval_time: 1m, alertname: VectronSnapshotFailing, exp_alerts: []}
      - eval_time: 5m
        alertname: VectronSnapshotFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "pd1:8001 could not write a snapshot: its log grows until it can"
              description: "Its log says why; most often the disk is full."
              runbook_url: docs/reference/alerts.md#vectronsnapshotfailing

  - name: scheduled backups stop on one node, and another takes none
    interval: 1m
    input_series:
      - {series: 'vectron_pd_backup_age_seconds{job="vectron-pd",instance="pd1:8001"}', values: '0+60x40'}
      - {series: 'vectron_pd_backup_interval_seconds{job="vectron-pd",instance="pd1:8001"}', values: '600x40'}
      - {series: 'vectron_pd_backup_age_seconds{job="vectron-pd",instance="pd2:8001"}', values: '0+60x40'}
      - {series: 'vectron_pd_backup_interval_seconds{job="vectron-pd",instance="pd2:8001"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 24m, alertname: VectronBackupOld, exp_alerts: []}
      - eval_time: 27m
        alertname: VectronBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001"}
            exp_annotations:
              summary: "pd1:8001 has missed a scheduled backup"
              description: "Its log says why; most often the disk is full or -backup-dir is not writable."
              runbook_url: docs/reference/alerts.md#vectronbackupold

  - name: a log collector is stuck, and later an operator makes a change
    interval: 1m
    input_series:
      - {series: 'vectron_pd_log_lines_dropped_total{job="vectron-pd",instance="pd1:8001",kind="other"}', values: '0x4 10+10x15'}
      - {series: 'vectron_pd_log_lines_dropped_total{job="vectron-pd",instance="pd1:8001",kind="audit"}', values: '0x14 1x5'}
    alert_rule_test:
      - {eval_time: 4m, alertname: VectronLogLinesDropped, exp_alerts: []}
      - eval_time: 10m
        alertname: VectronLogLinesDropped
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, instance: "pd1:8001", kind: other}
            exp_annotations:
              summary: "pd1:8001 has dropped log lines"
              description: "Its standard output is not read or cannot be written. Check the log collector."
              runbook_url: docs/reference/alerts.md#vectronloglinesdropped
      - {eval_time: 10m, alertname: VectronAuditLinesDropped, exp_alerts: []}
      - eval_time: 16m
        alertname: VectronAuditLinesDropped
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd, instance: "pd1:8001", kind: audit}
            exp_annotations:
              summary: "pd1:8001 served calls that are missing from its audit log"
              description: "Its standard output is not read or cannot be written. Check the log collector."
              runbook_url: docs/reference/alerts.md#vectronauditlinesdropped

  - name: an upgrade that was never finished
    interval: 15s
    input_series:
      - {series: 'vectron_pd_build_info{job="vectron-pd",instance="pd1:8001",version="1"}', values: '1x300'}
      - {series: 'vectron_pd_build_info{job="vectron-pd",instance="pd2:8001",version="2"}', values: '1x300'}
    alert_rule_test:
      - {eval_time: 50m, alertname: VectronVersionsDiffer, exp_alerts: []}
      - eval_time: 70m
        alertname: VectronVersionsDiffer
        exp_alerts:
          - exp_labels: {severity: info, job: vectron-pd}
            exp_annotations:
              summary: "The nodes of vectron-pd have run 2 different versions for an hour"
              description: "Finish the upgrade, or roll it back."
              runbook_url: docs/reference/alerts.md#vectronversionsdiffer

  - name: a scrubber that has stopped
    interval: 15s
    input_series:
      - {series: 'vectron_pd_violations{job="vectron-pd",instance="pd1:8001",check="scrub-overdue",severity="warning"}', values: '0x20 16x300'}
    alert_rule_test:
      - {eval_time: 15m, alertname: VectronScrubOverdue, exp_alerts: []}
      - {eval_time: 70m, alertname: VectronHealthWarning, exp_alerts: []}
      - eval_time: 25m
        alertname: VectronScrubOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd}
            exp_annotations:
              summary: "16 shards of vectron-pd have had no clean scrub for two days"
              description: "Their damaged copies are neither found nor repaired. Check that vectron-pd scrub --all --follow runs, and read its output."
              runbook_url: docs/reference/alerts.md#vectronscruboverdue

  - name: a state that nears the nodes' memory, until collections are deleted
    interval: 1m
    input_series:
      - series: 'vectron_pd_limit_usage{job="vectron-pd",instance="pd1:8001",limit="memory"}'
        values: '0.79x9 0.85x10 0.5x10'
    alert_rule_test:
      - {eval_time: 9m, alertname: VectronLimitNear, exp_alerts: []}
      - {eval_time: 25m, alertname: VectronLimitNear, exp_alerts: []}
      - eval_time: 17m
        alertname: VectronLimitNear
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd, limit: memory}
            exp_annotations:
              summary: "vectron-pd uses 85% of its limit memory"
              description: "At the limit, new collections or workers are refused. vectron-pd doctor says what to do."
              runbook_url: docs/reference/alerts.md#vectronlimitnear

  - name: clients whose certificates are expiring, until they are renewed
    interval: 1m
    input_series:
      - series: 'vectron_pd_client_certificates{job="vectron-pd",instance="pd1:8001",state="expiring"}'
        # A job connects once, and the nodes remember it for ten minutes.
        values: '0x4 2x9 0x20'
    alert_rule_test:
      - {eval_time: 5m, alertname: VectronClientCertificateExpiring, exp_alerts: []}
      - {eval_time: 30m, alertname: VectronClientCertificateExpiring, exp_alerts: []}
      - eval_time: 12m
        alertname: VectronClientCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, job: vectron-pd}
            exp_annotations:
              summary: "The certificates of 2 clients of vectron-pd expire soon"
              description: "vectron-pd doctor names them. Renew their certificates, and reload their proxies."
              runbook_url: docs/reference/alerts.md#vectronclientcertificateexpiring

  - name: clients whose certificates are refused, until they are renewed
    interval: 1m
    input_series:
      - series: 'vectron_pd_client_certificates{job="vectron-pd",instance="pd1:8001",state="refused"}'
        values: '0x4 2x20 0x10'
    alert_rule_test:
      - {eval_time: 5m, alertname: VectronClientCertificateRefused, exp_alerts: []}
      - {eval_time: 30m, alertname: VectronClientCertificateRefused, exp_alerts: []}
      - eval_time: 7m
        alertname: VectronClientCertificateRefused
        exp_alerts:
          - exp_labels: {severity: critical, job: vectron-pd}
            exp_annotations:
              summary: "2 clients of vectron-pd are refused, because their certificates have expired"
              description: "vectron-pd doctor names them. Renew their certificates, and reload their proxies."
              runbook_url: docs/reference/alerts.md#vectronclientcertificaterefused
