# Each alert has a section in infra/docs/operate/runbook.md.
groups:
  - name: orleansstore
    rules:
      - alert: OrleansStoreDown
        expr: up{job="orleansstore"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot reach {{ $labels.instance }}."
          runbook: infra/docs/operate/runbook.md#orleansstoredown

      - alert: OrleansStoreNoMajority
        expr: orleansstore_datacenter_reasons{code=~"no-majority|buckets-without-majority|buckets-lost"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.datacenter }} cannot serve some or all keys: {{ $labels.code }}."
          runbook: infra/docs/operate/runbook.md#orleansstorenomajority

      - alert: OrleansStoreNotReady
        expr: orleansstore_datacenter_ready == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} has not been ready for 10 minutes."
          runbook: infra/docs/operate/runbook.md#orleansstorenotready

      - alert: OrleansStoreLinkDown
        expr: orleansstore_links_state != 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} has no link to {{ $labels.peer }}."
          runbook: infra/docs/operate/runbook.md#orleansstorelinkdown

      - alert: OrleansStoreUnhealthy
        expr: max_over_time(orleansstore_datacenter_reasons{code=~"storage-slow|storage-stalled|partly-cut-off|datacenter-unstable"}[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} keeps reporting {{ $labels.code }}."
          runbook: infra/docs/operate/runbook.md#orleansstoreunhealthy

      - alert: OrleansStoreClockOff
        expr: orleansstore_datacenter_reasons{code="clock-off"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.datacenter }} differs from those of the others."
          runbook: infra/docs/operate/runbook.md#orleansstoreclockoff

      - alert: OrleansStoreRequestsFailing
        expr: |
          sum by (datacenter) (rate(orleansstore_http_requests_total{status=~"5..", route!~"/health/.*"}[5m]))
          / sum by (datacenter) (rate(orleansstore_http_requests_total{route!~"/health/.*"}[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 5 % of the requests to {{ $labels.datacenter }} fail."
          runbook: infra/docs/operate/runbook.md#orleansstorerequestsfailing

      - alert: OrleansStoreFrontFailing
        expr: |
          label_replace(
            sum by (datacenter) (rate(orleansstore_s3_requests_total{status=~"5..", status!="501"}[5m]))
            / sum by (datacenter) (rate(orleansstore_s3_requests_total[5m])) > 0.05, "front", "s3", "", "")
          or label_replace(
            sum by (datacenter) (rate(orleansstore_etcd_requests_total{code=~"Unknown|Internal|Unavailable|DeadlineExceeded|DataLoss"}[5m]))
            / sum by (datacenter) (rate(orleansstore_etcd_requests_total[5m])) > 0.05, "front", "etcd", "", "")
          or label_replace(
            sum by (datacenter) (rate(orleansstore_consul_requests_total{status=~"5..", status!="501"}[5m]))
            / sum by (datacenter) (rate(orleansstore_consul_requests_total[5m])) > 0.05, "front", "consul", "", "")
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 5 % of the {{ $labels.front }} requests to {{ $labels.datacenter }} fail."
          runbook: infra/docs/operate/runbook.md#orleansstorefrontfailing

      - alert: OrleansStoreRecordsDamaged
        expr: orleansstore_datacenter_reasons{code="records-damaged"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The log or a snapshot of {{ $labels.datacenter }} is damaged."
          runbook: infra/docs/operate/runbook.md#orleansstorerecordsdamaged

      - alert: OrleansStoreReplicasFailed
        expr: orleansstore_datacenter_reasons{code="replicas-failed"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Replicas of {{ $labels.datacenter }} have stopped."
          runbook: infra/docs/operate/runbook.md#orleansstorereplicasfailed

      - alert: OrleansStoreBlockDiskFailed
        expr: orleansstore_blocks_disk_failed > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Disk {{ $labels.disk }} of {{ $labels.datacenter }} cannot be written."
          runbook: infra/docs/operate/runbook.md#orleansstoreblockdiskfailed

      - alert: OrleansStoreBadCopies
        expr: |
          sum by (datacenter, disk) (
            increase(orleansstore_blocks_bad_copies_total[1h]) > 0
            or (orleansstore_blocks_bad_copies_total unless orleansstore_blocks_bad_copies_total offset 1h)) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Disk {{ $labels.disk }} of {{ $labels.datacenter }} has damaged or lost copies of blocks."
          runbook: infra/docs/operate/runbook.md#orleansstorebadcopies

      - alert: OrleansStoreWorkerFailing
        expr: orleansstore_worker_consecutive_failures > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The background worker {{ $labels.worker }} of {{ $labels.datacenter }} keeps failing."
          runbook: infra/docs/operate/runbook.md#orleansstoreworkerfailing

      - alert: OrleansStoreEncryptionStalled
        expr: orleansstore_datacenter_reasons{code="encryption-stalled"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} cannot reload its master key or rewrite its data."
          runbook: infra/docs/operate/runbook.md#orleansstoreencryptionstalled

      - alert: OrleansStoreProtectionMissing
        expr: orleansstore_datacenter_reasons{code=~"protection-differs|client-certificate-optional|access-insecure"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} reports a gap in the protection of the store: {{ $labels.code }}."
          runbook: infra/docs/operate/runbook.md#orleansstoreprotectionmissing

      - alert: OrleansStoreCertificateUnusable
        expr: orleansstore_datacenter_reasons{code="certificate-unusable"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} cannot use its certificate files."
          runbook: infra/docs/operate/runbook.md#orleansstorecertificateunusable

      - alert: OrleansStoreSlowDisk
        expr: histogram_quantile(0.99, sum by (datacenter, le) (rate(orleansstore_storage_sync_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Syncs of the log in {{ $labels.datacenter }} take more than 250 ms."
          runbook: infra/docs/operate/runbook.md#orleansstoreslowdisk

      - alert: OrleansStoreDiskFilling
        expr: orleansstore_storage_free_bytes < 3 * orleansstore_storage_reserve_bytes
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The free disk space of {{ $labels.datacenter }} is below three times its reserve."
          runbook: infra/docs/operate/runbook.md#orleansstorediskfilling

      - alert: OrleansStoreDiskFull
        expr: orleansstore_storage_space > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.datacenter }} refuses writes for lack of disk space."
          runbook: infra/docs/operate/runbook.md#orleansstorediskfull

      - alert: OrleansStoreBallastLow
        expr: orleansstore_storage_ballast_bytes < max_over_time(orleansstore_storage_ballast_bytes[7d]) / 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.datacenter }} has used half of the space that buckets need to leave its disk."
          runbook: infra/docs/operate/runbook.md#orleansstoreballastlow

      - alert: OrleansStoreCallerThrottled
        expr: rate(orleansstore_admission_refused_total[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} keeps refusing requests because of overload or a quota."
          runbook: infra/docs/operate/runbook.md#orleansstorecallerthrottled

      - alert: OrleansStoreSplitStalled
        expr: orleansstore_splits_stalled_seconds > 1800
        labels: {severity: warning}
        annotations:
          summary: "A split has made no progress for 30 minutes, as seen from {{ $labels.datacenter }}."
          runbook: infra/docs/operate/runbook.md#orleansstoresplitstalled

      - alert: OrleansStoreBalancerStalled
        expr: orleansstore_balancer_stalled_seconds > 1800
        labels: {severity: warning}
        annotations:
          summary: "The moves that {{ $labels.datacenter }} has planned have made no progress for 30 minutes."
          runbook: infra/docs/operate/runbook.md#orleansstorebalancerstalled

      - alert: OrleansStoreMemoryFilling
        expr: orleansstore_memory_state == 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} uses more than 55 % of its memory."
          runbook: infra/docs/operate/runbook.md#orleansstorememoryfilling

      - alert: OrleansStoreMemoryFull
        expr: orleansstore_memory_state > 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.datacenter }} refuses writes for lack of memory."
          runbook: infra/docs/operate/runbook.md#orleansstorememoryfull

      - alert: OrleansStoreCertificateExpiring
        expr: |
          min by (datacenter) (orleansstore_http_certificate_left_seconds) < 7 * 86400
          or min by (datacenter) (orleansstore_links_certificate_left_seconds) < 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.datacenter }} expires within a week."
          runbook: infra/docs/operate/runbook.md#orleansstorecertificateexpiring

      - alert: OrleansStoreDiskUnavailable
        expr: orleansstore_datacenter_reasons{code="disk-unavailable"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} cannot use a disk for files."
          runbook: infra/docs/operate/runbook.md#orleansstorediskunavailable

      - alert: OrleansStoreInodesLow
        expr: orleansstore_datacenter_reasons{code="inodes-low"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} is running out of inodes."
          runbook: infra/docs/operate/runbook.md#orleansstoreinodeslow

      - alert: OrleansStoreIndexFailed
        expr: orleansstore_indexes_troubled{state="failed"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An index in the keyspace {{ $labels.keyspace }} could not be built."
          runbook: infra/docs/operate/runbook.md#orleansstoreindexfailed

      - alert: OrleansStoreIndexStalled
        expr: orleansstore_indexes_troubled{state="stalled"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The work on an index in the keyspace {{ $labels.keyspace }} is not making progress."
          runbook: infra/docs/operate/runbook.md#orleansstoreindexstalled

      # The silo that counts the queues changes with a failover, so these rules take the maximum over all silos.
      - alert: OrleansStoreJobsLate
        expr: max by (keyspace, queue) (orleansstore_queues_oldest_age_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A job of the queue {{ $labels.queue }} in the keyspace {{ $labels.keyspace }} has been due for more than 10 minutes."
          runbook: infra/docs/operate/runbook.md#orleansstorejobslate

      # The second part is for a new queue, whose jobs can die before its first count.
      - alert: OrleansStoreJobsDead
        expr: |
          max by (keyspace, queue) (orleansstore_queues_jobs{state="dead"})
          > min_over_time(max by (keyspace, queue) (orleansstore_queues_jobs{state="dead"})[1h:1m])
          or max by (keyspace, queue) (orleansstore_queues_jobs{state="dead"}) > 0
          unless max by (keyspace, queue) (last_over_time(orleansstore_queues_jobs{state="dead"}[1d] offset 1h))
        labels: {severity: warning}
        annotations:
          summary: "Jobs of the queue {{ $labels.queue }} in the keyspace {{ $labels.keyspace }} have died within the last hour."
          runbook: infra/docs/operate/runbook.md#orleansstorejobsdead

      - alert: OrleansStoreScheduleLate
        expr: max by (keyspace, queue) (orleansstore_queues_schedule_delay_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A schedule of the queue {{ $labels.queue }} in the keyspace {{ $labels.keyspace }} is more than 5 minutes late."
          runbook: infra/docs/operate/runbook.md#orleansstoreschedulelate

      - alert: OrleansStoreFilesDegraded
        expr: orleansstore_datacenter_reasons{code="files-degraded"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} reports blocks with too few copies."
          runbook: infra/docs/operate/runbook.md#orleansstorefilesdegraded

      - alert: OrleansStoreFilesDamaged
        expr: orleansstore_datacenter_reasons{code="files-damaged"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.datacenter }} reports blocks without a good copy."
          runbook: infra/docs/operate/runbook.md#orleansstorefilesdamaged

      - alert: OrleansStoreAuditLogFailing
        expr: orleansstore_datacenter_reasons{code="audit-log-failing"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.datacenter }} cannot write its audit log."
          runbook: infra/docs/operate/runbook.md#orleansstoreauditlogfailing

      # With a short interval, a slow run or a change of the runner takes more than two intervals. The lower bound keeps those from counting.
      - alert: OrleansStoreBackupOverdue
        expr: min by (target) (orleansstore_backup_age_seconds) > clamp_min(2 * max by (target) (orleansstore_backup_interval_seconds), 300)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The backup target {{ $labels.target }} has missed two scheduled backups."
          runbook: infra/docs/operate/runbook.md#orleansstorebackupoverdue

      - alert: OrleansStoreBackupStale
        expr: min by (target) (orleansstore_backup_restorable_age_seconds) > 5 * max by (target) (orleansstore_backup_interval_seconds)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The newest restorable backup in {{ $labels.target }} is more than five intervals old."
          runbook: infra/docs/operate/runbook.md#orleansstorebackupstale

      - alert: OrleansStoreBackupMissing
        expr: min(orleansstore_backup_age_seconds) > 2 * 86400 unless max(orleansstore_backup_interval_seconds)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The store has no backup schedule, and no backup from the last two days."
          runbook: infra/docs/operate/runbook.md#orleansstorebackupmissing

      - alert: OrleansStoreBackupTargetMissing
        expr: count(orleansstore_datacenter_ready) unless count(orleansstore_backup_failing)
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "The store has no backups, because no server has a backup target."
          runbook: infra/docs/operate/runbook.md#orleansstorebackuptargetmissing

      - alert: OrleansStoreBackupFailing
        expr: orleansstore_backup_failing > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Backups of {{ $labels.datacenter }} to {{ $labels.target }} are failing."
          runbook: infra/docs/operate/runbook.md#orleansstorebackupfailing

      - alert: OrleansStoreBackupOperationFailed
        expr: increase(orleansstore_backup_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "An operation of {{ $labels.datacenter }} on the backup target {{ $labels.target }} has failed."
          runbook: infra/docs/operate/runbook.md#orleansstorebackupoperationfailed

      - alert: OrleansStoreBackupDamaged
        expr: max by (target) (orleansstore_backup_damaged) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A backup in {{ $labels.target }} has failed verification."
          runbook: infra/docs/operate/runbook.md#orleansstorebackupdamaged

      - alert: OrleansStoreBackupUnverified
        expr: min by (target) (orleansstore_backup_verified_age_seconds) > 14 * 86400 + max by (target) (orleansstore_backup_interval_seconds)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "No backup in {{ $labels.target }} has passed verification in two weeks."
          runbook: infra/docs/operate/runbook.md#orleansstorebackupunverified
