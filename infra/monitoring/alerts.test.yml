# Run with: promtool test rules alerts.test.yml
# Each fault begins in minute 10, so every alert must be silent in minute 9 and fire in minute 35.
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="orleansstore",instance="a"}', values: 1x9 0x30}
    alert_rule_test:
      - {alertname: OrleansStoreDown, eval_time: 9m}
      - alertname: OrleansStoreDown
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: orleansstore, instance: a, severity: critical}
            exp_annotations:
              summary: "Prometheus cannot reach a."
              runbook: infra/docs/operate/runbook.md#orleansstoredown

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="no-majority"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreNoMajority, eval_time: 9m}
      - alertname: OrleansStoreNoMajority
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: no-majority, severity: critical}
            exp_annotations:
              summary: "dc1 cannot serve some or all keys: no-majority."
              runbook: infra/docs/operate/runbook.md#orleansstorenomajority

  - interval: 1m
    input_series:
      - {series: 'orleansstore_s3_requests_total{datacenter="dc1",status="503"}', values: 0x9 10+10x30}
      - {series: 'orleansstore_s3_requests_total{datacenter="dc1",status="200"}', values: 0+50x40}
    alert_rule_test:
      - {alertname: OrleansStoreFrontFailing, eval_time: 9m}
      - alertname: OrleansStoreFrontFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, front: s3, severity: critical}
            exp_annotations:
              summary: "More than 5 % of the s3 requests to dc1 fail."
              runbook: infra/docs/operate/runbook.md#orleansstorefrontfailing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_etcd_requests_total{datacenter="dc1",code="Unavailable"}', values: 0x9 10+10x30}
      - {series: 'orleansstore_etcd_requests_total{datacenter="dc1",code="OK"}', values: 0+50x40}
    alert_rule_test:
      - {alertname: OrleansStoreFrontFailing, eval_time: 9m}
      - alertname: OrleansStoreFrontFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, front: etcd, severity: critical}
            exp_annotations:
              summary: "More than 5 % of the etcd requests to dc1 fail."
              runbook: infra/docs/operate/runbook.md#orleansstorefrontfailing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_consul_requests_total{datacenter="dc1",status="500"}', values: 0x9 10+10x30}
      - {series: 'orleansstore_consul_requests_total{datacenter="dc1",status="200"}', values: 0+50x40}
    alert_rule_test:
      - {alertname: OrleansStoreFrontFailing, eval_time: 9m}
      - alertname: OrleansStoreFrontFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, front: consul, severity: critical}
            exp_annotations:
              summary: "More than 5 % of the consul requests to dc1 fail."
              runbook: infra/docs/operate/runbook.md#orleansstorefrontfailing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="records-damaged"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreRecordsDamaged, eval_time: 9m}
      - alertname: OrleansStoreRecordsDamaged
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: records-damaged, severity: critical}
            exp_annotations:
              summary: "The log or a snapshot of dc1 is damaged."
              runbook: infra/docs/operate/runbook.md#orleansstorerecordsdamaged

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="replicas-failed"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreReplicasFailed, eval_time: 9m}
      - alertname: OrleansStoreReplicasFailed
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: replicas-failed, severity: critical}
            exp_annotations:
              summary: "Replicas of dc1 have stopped."
              runbook: infra/docs/operate/runbook.md#orleansstorereplicasfailed

  - interval: 1m
    input_series:
      - {series: 'orleansstore_blocks_disk_failed{datacenter="dc1",disk="a"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreBlockDiskFailed, eval_time: 9m}
      - alertname: OrleansStoreBlockDiskFailed
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, disk: a, severity: warning}
            exp_annotations:
              summary: "Disk a of dc1 cannot be written."
              runbook: infra/docs/operate/runbook.md#orleansstoreblockdiskfailed

  - interval: 1m
    input_series:
      - {series: 'orleansstore_blocks_bad_copies_total{datacenter="dc1",disk="a"}', values: _x10 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreBadCopies, eval_time: 9m}
      - alertname: OrleansStoreBadCopies
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, disk: a, severity: warning}
            exp_annotations:
              summary: "Disk a of dc1 has damaged or lost copies of blocks."
              runbook: infra/docs/operate/runbook.md#orleansstorebadcopies

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="encryption-stalled"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreEncryptionStalled, eval_time: 9m}
      - alertname: OrleansStoreEncryptionStalled
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: encryption-stalled, severity: warning}
            exp_annotations:
              summary: "dc1 cannot reload its master key or rewrite its data."
              runbook: infra/docs/operate/runbook.md#orleansstoreencryptionstalled

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="protection-differs"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreProtectionMissing, eval_time: 9m}
      - alertname: OrleansStoreProtectionMissing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: protection-differs, severity: warning}
            exp_annotations:
              summary: "dc1 reports a gap in the protection of the store: protection-differs."
              runbook: infra/docs/operate/runbook.md#orleansstoreprotectionmissing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="certificate-unusable"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreCertificateUnusable, eval_time: 9m}
      - alertname: OrleansStoreCertificateUnusable
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: certificate-unusable, severity: warning}
            exp_annotations:
              summary: "dc1 cannot use its certificate files."
              runbook: infra/docs/operate/runbook.md#orleansstorecertificateunusable

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_ready{datacenter="dc1"}', values: 1x9 0x30}
    alert_rule_test:
      - {alertname: OrleansStoreNotReady, eval_time: 9m}
      - alertname: OrleansStoreNotReady
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "dc1 has not been ready for 10 minutes."
              runbook: infra/docs/operate/runbook.md#orleansstorenotready

  - interval: 1m
    input_series:
      - {series: 'orleansstore_links_state{datacenter="dc1",peer="dc2"}', values: 2x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreLinkDown, eval_time: 9m}
      - alertname: OrleansStoreLinkDown
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, peer: dc2, severity: warning}
            exp_annotations:
              summary: "dc1 has no link to dc2."
              runbook: infra/docs/operate/runbook.md#orleansstorelinkdown

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="storage-slow"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreUnhealthy, eval_time: 9m}
      - alertname: OrleansStoreUnhealthy
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: storage-slow, severity: warning}
            exp_annotations:
              summary: "dc1 keeps reporting storage-slow."
              runbook: infra/docs/operate/runbook.md#orleansstoreunhealthy

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="clock-off"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreClockOff, eval_time: 9m}
      - alertname: OrleansStoreClockOff
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: clock-off, severity: warning}
            exp_annotations:
              summary: "The clock of dc1 differs from those of the others."
              runbook: infra/docs/operate/runbook.md#orleansstoreclockoff

  - interval: 1m
    input_series:
      - {series: 'orleansstore_http_requests_total{datacenter="dc1",route="/v1/kv/{key}",status="200"}', values: 0+90x40}
      - {series: 'orleansstore_http_requests_total{datacenter="dc1",route="/v1/kv/{key}",status="503"}', values: 0x9 0+10x30}
      - {series: 'orleansstore_http_requests_total{datacenter="dc1",route="/health/ready",status="503"}', values: 0+50x40}
    alert_rule_test:
      - {alertname: OrleansStoreRequestsFailing, eval_time: 9m}
      - alertname: OrleansStoreRequestsFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: critical}
            exp_annotations:
              summary: "More than 5 % of the requests to dc1 fail."
              runbook: infra/docs/operate/runbook.md#orleansstorerequestsfailing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_storage_sync_duration_seconds_bucket{datacenter="dc1",le="0.1"}', values: 0+10x9 90+5x30}
      - {series: 'orleansstore_storage_sync_duration_seconds_bucket{datacenter="dc1",le="1"}', values: 0+10x40}
      - {series: 'orleansstore_storage_sync_duration_seconds_bucket{datacenter="dc1",le="+Inf"}', values: 0+10x40}
    alert_rule_test:
      - {alertname: OrleansStoreSlowDisk, eval_time: 9m}
      - alertname: OrleansStoreSlowDisk
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "Syncs of the log in dc1 take more than 250 ms."
              runbook: infra/docs/operate/runbook.md#orleansstoreslowdisk

  - interval: 1m
    input_series:
      - {series: 'orleansstore_storage_free_bytes{datacenter="dc1"}', values: 40x9 25x30}
      - {series: 'orleansstore_storage_reserve_bytes{datacenter="dc1"}', values: 10x40}
    alert_rule_test:
      - {alertname: OrleansStoreDiskFilling, eval_time: 9m}
      - alertname: OrleansStoreDiskFilling
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "The free disk space of dc1 is below three times its reserve."
              runbook: infra/docs/operate/runbook.md#orleansstorediskfilling

  - interval: 1m
    input_series:
      - {series: 'orleansstore_storage_space{datacenter="dc1"}', values: 1x9 2x30}
    alert_rule_test:
      - {alertname: OrleansStoreDiskFull, eval_time: 9m}
      - alertname: OrleansStoreDiskFull
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: critical}
            exp_annotations:
              summary: "dc1 refuses writes for lack of disk space."
              runbook: infra/docs/operate/runbook.md#orleansstorediskfull

  - interval: 1m
    input_series:
      - {series: 'orleansstore_storage_ballast_bytes{datacenter="dc1"}', values: 64x4 40x9 20x30}
      - {series: 'orleansstore_storage_ballast_bytes{datacenter="dc2"}', values: 0x45}
    alert_rule_test:
      - {alertname: OrleansStoreBallastLow, eval_time: 14m}
      - alertname: OrleansStoreBallastLow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: critical}
            exp_annotations:
              summary: "dc1 has used half of the space that buckets need to leave its disk."
              runbook: infra/docs/operate/runbook.md#orleansstoreballastlow

  - interval: 1m
    input_series:
      - {series: 'orleansstore_memory_state{datacenter="dc1"}', values: 1x9 2x30}
    alert_rule_test:
      - {alertname: OrleansStoreMemoryFilling, eval_time: 9m}
      - alertname: OrleansStoreMemoryFilling
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "dc1 uses more than 55 % of its memory."
              runbook: infra/docs/operate/runbook.md#orleansstorememoryfilling

  - interval: 1m
    input_series:
      - {series: 'orleansstore_memory_state{datacenter="dc1"}', values: 2x9 3x30}
    alert_rule_test:
      - {alertname: OrleansStoreMemoryFull, eval_time: 9m}
      - alertname: OrleansStoreMemoryFull
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: critical}
            exp_annotations:
              summary: "dc1 refuses writes for lack of memory."
              runbook: infra/docs/operate/runbook.md#orleansstorememoryfull

  - interval: 1m
    input_series:
      - {series: 'orleansstore_http_certificate_left_seconds{datacenter="dc1"}', values: 900000x40}
      - {series: 'orleansstore_links_certificate_left_seconds{datacenter="dc1"}', values: 900000x9 500000x30}
    alert_rule_test:
      - {alertname: OrleansStoreCertificateExpiring, eval_time: 9m}
      - alertname: OrleansStoreCertificateExpiring
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "A certificate of dc1 expires within a week."
              runbook: infra/docs/operate/runbook.md#orleansstorecertificateexpiring

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="disk-unavailable"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreDiskUnavailable, eval_time: 9m}
      - alertname: OrleansStoreDiskUnavailable
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: disk-unavailable, severity: warning}
            exp_annotations:
              summary: "dc1 cannot use a disk for files."
              runbook: infra/docs/operate/runbook.md#orleansstorediskunavailable

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="inodes-low"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreInodesLow, eval_time: 9m}
      - alertname: OrleansStoreInodesLow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: inodes-low, severity: warning}
            exp_annotations:
              summary: "dc1 is running out of inodes."
              runbook: infra/docs/operate/runbook.md#orleansstoreinodeslow

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="files-degraded"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreFilesDegraded, eval_time: 9m}
      - alertname: OrleansStoreFilesDegraded
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: files-degraded, severity: warning}
            exp_annotations:
              summary: "dc1 reports blocks with too few copies."
              runbook: infra/docs/operate/runbook.md#orleansstorefilesdegraded

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="files-damaged"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreFilesDamaged, eval_time: 9m}
      - alertname: OrleansStoreFilesDamaged
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: files-damaged, severity: critical}
            exp_annotations:
              summary: "dc1 reports blocks without a good copy."
              runbook: infra/docs/operate/runbook.md#orleansstorefilesdamaged

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_reasons{datacenter="dc1",code="audit-log-failing"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreAuditLogFailing, eval_time: 9m}
      - alertname: OrleansStoreAuditLogFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, code: audit-log-failing, severity: warning}
            exp_annotations:
              summary: "dc1 cannot write its audit log."
              runbook: infra/docs/operate/runbook.md#orleansstoreauditlogfailing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_age_seconds{datacenter="dc1",target="main"}', values: 0+60x200}
      - {series: 'orleansstore_backup_interval_seconds{datacenter="dc1",target="main"}', values: 3600x200}
    alert_rule_test:
      - {alertname: OrleansStoreBackupOverdue, eval_time: 125m}
      - alertname: OrleansStoreBackupOverdue
        eval_time: 140m
        exp_alerts:
          - exp_labels: {target: main, severity: warning}
            exp_annotations:
              summary: "The backup target main has missed two scheduled backups."
              runbook: infra/docs/operate/runbook.md#orleansstorebackupoverdue

  # Runs are slow, each scrape meets the highest age, and another datacenter takes over once. dc2 has not read the target for a while.
  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_age_seconds{datacenter="dc1",target="main"}', values: 85x9 130 85x20}
      - {series: 'orleansstore_backup_restorable_age_seconds{datacenter="dc1",target="main"}', values: 85x9 130 85x20}
      - {series: 'orleansstore_backup_restorable_age_seconds{datacenter="dc2",target="main"}', values: 0+60x30}
      - {series: 'orleansstore_backup_interval_seconds{datacenter="dc1",target="main"}', values: 30x30}
    alert_rule_test:
      - {alertname: OrleansStoreBackupOverdue, eval_time: 11m}
      - {alertname: OrleansStoreBackupOverdue, eval_time: 30m}
      - {alertname: OrleansStoreBackupStale, eval_time: 11m}
      - {alertname: OrleansStoreBackupStale, eval_time: 30m}

  # Backups go on, but they are partial.
  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_age_seconds{datacenter="dc1",target="main"}', values: 20x40}
      - {series: 'orleansstore_backup_restorable_age_seconds{datacenter="dc1",target="main"}', values: 20x9 80+60x30}
      - {series: 'orleansstore_backup_interval_seconds{datacenter="dc1",target="main"}', values: 30x40}
    alert_rule_test:
      - {alertname: OrleansStoreBackupStale, eval_time: 11m}
      - alertname: OrleansStoreBackupStale
        eval_time: 13m
        exp_alerts:
          - exp_labels: {target: main, severity: warning}
            exp_annotations:
              summary: "The newest restorable backup in main is more than five intervals old."
              runbook: infra/docs/operate/runbook.md#orleansstorebackupstale

  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_age_seconds{datacenter="dc1",target="main"}', values: 172000+60x60}
    alert_rule_test:
      - {alertname: OrleansStoreBackupMissing, eval_time: 20m}
      - alertname: OrleansStoreBackupMissing
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The store has no backup schedule, and no backup from the last two days."
              runbook: infra/docs/operate/runbook.md#orleansstorebackupmissing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_datacenter_ready{datacenter="dc1"}', values: 1x1600}
      - {series: 'orleansstore_backup_failing{datacenter="dc1",target="main"}', values: _x1500 0x100}
    alert_rule_test:
      - {alertname: OrleansStoreBackupTargetMissing, eval_time: 23h}
      - alertname: OrleansStoreBackupTargetMissing
        eval_time: 24h30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The store has no backups, because no server has a backup target."
              runbook: infra/docs/operate/runbook.md#orleansstorebackuptargetmissing
      - {alertname: OrleansStoreBackupTargetMissing, eval_time: 26h}

  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_failing{datacenter="dc1",target="main"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreBackupFailing, eval_time: 20m}
      - alertname: OrleansStoreBackupFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, target: main, severity: warning}
            exp_annotations:
              summary: "Backups of dc1 to main are failing."
              runbook: infra/docs/operate/runbook.md#orleansstorebackupfailing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_failures_total{datacenter="dc1",target="main"}', values: 0x9 1x90}
    alert_rule_test:
      - {alertname: OrleansStoreBackupOperationFailed, eval_time: 80m}
      - alertname: OrleansStoreBackupOperationFailed
        eval_time: 12m
        exp_alerts:
          - exp_labels: {datacenter: dc1, target: main, severity: warning}
            exp_annotations:
              summary: "An operation of dc1 on the backup target main has failed."
              runbook: infra/docs/operate/runbook.md#orleansstorebackupoperationfailed

  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_damaged{datacenter="dc1",target="main"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreBackupDamaged, eval_time: 9m}
      - alertname: OrleansStoreBackupDamaged
        eval_time: 35m
        exp_alerts:
          - exp_labels: {target: main, severity: warning}
            exp_annotations:
              summary: "A backup in main has failed verification."
              runbook: infra/docs/operate/runbook.md#orleansstorebackupdamaged

  - interval: 1m
    input_series:
      - {series: 'orleansstore_backup_verified_age_seconds{datacenter="dc1",target="main"}', values: 1213000+60x100}
      - {series: 'orleansstore_backup_interval_seconds{datacenter="dc1",target="main"}', values: 3600x100}
    alert_rule_test:
      - {alertname: OrleansStoreBackupUnverified, eval_time: 50m}
      - alertname: OrleansStoreBackupUnverified
        eval_time: 90m
        exp_alerts:
          - exp_labels: {target: main, severity: warning}
            exp_annotations:
              summary: "No backup in main has passed verification in two weeks."
              runbook: infra/docs/operate/runbook.md#orleansstorebackupunverified

  - interval: 1m
    input_series:
      - {series: 'orleansstore_worker_consecutive_failures{datacenter="dc1",worker="record-scrub"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreWorkerFailing, eval_time: 20m}
      - alertname: OrleansStoreWorkerFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, worker: record-scrub, severity: warning}
            exp_annotations:
              summary: "The background worker record-scrub of dc1 keeps failing."
              runbook: infra/docs/operate/runbook.md#orleansstoreworkerfailing

  - interval: 1m
    input_series:
      - {series: 'orleansstore_splits_stalled_seconds{datacenter="dc1"}', values: 0+60x40}
    alert_rule_test:
      - {alertname: OrleansStoreSplitStalled, eval_time: 25m}
      - alertname: OrleansStoreSplitStalled
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "A split has made no progress for 30 minutes, as seen from dc1."
              runbook: infra/docs/operate/runbook.md#orleansstoresplitstalled

  - interval: 1m
    input_series:
      - {series: 'orleansstore_balancer_stalled_seconds{datacenter="dc1"}', values: 0+60x40}
    alert_rule_test:
      - {alertname: OrleansStoreBalancerStalled, eval_time: 25m}
      - alertname: OrleansStoreBalancerStalled
        eval_time: 35m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "The moves that dc1 has planned have made no progress for 30 minutes."
              runbook: infra/docs/operate/runbook.md#orleansstorebalancerstalled

  - interval: 1m
    input_series:
      - {series: 'orleansstore_admission_refused_total{datacenter="dc1"}', values: 0+600x20}
    alert_rule_test:
      - {alertname: OrleansStoreCallerThrottled, eval_time: 8m}
      - alertname: OrleansStoreCallerThrottled
        eval_time: 15m
        exp_alerts:
          - exp_labels: {datacenter: dc1, severity: warning}
            exp_annotations:
              summary: "dc1 keeps refusing requests because of overload or a quota."
              runbook: infra/docs/operate/runbook.md#orleansstorecallerthrottled

  - interval: 1m
    input_series:
      - {series: 'orleansstore_indexes_troubled{datacenter="dc1",keyspace="shop",state="failed"}', values: 0x9 1x30}
      - {series: 'orleansstore_indexes_troubled{datacenter="dc1",keyspace="shop",state="stalled"}', values: 0x9 1x30}
    alert_rule_test:
      - {alertname: OrleansStoreIndexFailed, eval_time: 12m}
      - {alertname: OrleansStoreIndexStalled, eval_time: 20m}
      - alertname: OrleansStoreIndexFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: {datacenter: dc1, keyspace: shop, state: failed, severity: warning}
            exp_annotations:
              summary: "An index in the keyspace shop could not be built."
              runbook: infra/docs/operate/runbook.md#orleansstoreindexfailed
      - alertname: OrleansStoreIndexStalled
        eval_time: 30m
        exp_alerts:
          - exp_labels: {datacenter: dc1, keyspace: shop, state: stalled, severity: warning}
            exp_annotations:
              summary: "The work on an index in the keyspace shop is not making progress."
              runbook: infra/docs/operate/runbook.md#orleansstoreindexstalled

  # Another silo takes over the counting while the alerts are pending.
  - interval: 1m
    input_series:
      - {series: 'orleansstore_queues_oldest_age_seconds{datacenter="dc1",keyspace="shop",queue="mails"}', values: 0x9 0+60x13 stale}
      - {series: 'orleansstore_queues_oldest_age_seconds{datacenter="dc2",keyspace="shop",queue="mails"}', values: _x23 780+60x20}
      - {series: 'orleansstore_queues_oldest_age_seconds{datacenter="dc1",keyspace="shop",queue="busy"}', values: 30x40}
      - {series: 'orleansstore_queues_schedule_delay_seconds{datacenter="dc1",keyspace="shop",queue="mails"}', values: 0x9 0+60x8 stale}
      - {series: 'orleansstore_queues_schedule_delay_seconds{datacenter="dc2",keyspace="shop",queue="mails"}', values: _x18 480+60x20}
    alert_rule_test:
      - {alertname: OrleansStoreJobsLate, eval_time: 24m}
      - {alertname: OrleansStoreScheduleLate, eval_time: 19m}
      - alertname: OrleansStoreJobsLate
        eval_time: 27m
        exp_alerts:
          - exp_labels: {keyspace: shop, queue: mails, severity: warning}
            exp_annotations:
              summary: "A job of the queue mails in the keyspace shop has been due for more than 10 minutes."
              runbook: infra/docs/operate/runbook.md#orleansstorejobslate
      - alertname: OrleansStoreScheduleLate
        eval_time: 22m
        exp_alerts:
          - exp_labels: {keyspace: shop, queue: mails, severity: warning}
            exp_annotations:
              summary: "A schedule of the queue mails in the keyspace shop is more than 5 minutes late."
              runbook: infra/docs/operate/runbook.md#orleansstoreschedulelate

  # Old dead jobs and a failover are no news. A job that dies after an operator has emptied the queue is, and so is the first count of a queue.
  - interval: 1m
    input_series:
      - {series: 'orleansstore_queues_jobs{datacenter="dc1",keyspace="shop",queue="mails",state="dead"}', values: 5x79 stale}
      - {series: 'orleansstore_queues_jobs{datacenter="dc2",keyspace="shop",queue="mails",state="dead"}', values: _x82 5x9 0x9 1x130}
      - {series: 'orleansstore_queues_jobs{datacenter="dc2",keyspace="shop",queue="mails",state="due"}', values: _x82 0+1x150}
      - {series: 'orleansstore_queues_jobs{datacenter="dc2",keyspace="shop",queue="new",state="dead"}', values: _x170 2x70}
    alert_rule_test:
      - {alertname: OrleansStoreJobsDead, eval_time: 85m}
      - {alertname: OrleansStoreJobsDead, eval_time: 100m}
      - alertname: OrleansStoreJobsDead
        eval_time: 105m
        exp_alerts:
          - exp_labels: {keyspace: shop, queue: mails, severity: warning}
            exp_annotations:
              summary: "Jobs of the queue mails in the keyspace shop have died within the last hour."
              runbook: infra/docs/operate/runbook.md#orleansstorejobsdead
      - {alertname: OrleansStoreJobsDead, eval_time: 165m}
      - alertname: OrleansStoreJobsDead
        eval_time: 175m
        exp_alerts:
          - exp_labels: {keyspace: shop, queue: new, severity: warning}
            exp_annotations:
              summary: "Jobs of the queue new in the keyspace shop have died within the last hour."
              runbook: infra/docs/operate/runbook.md#orleansstorejobsdead
      - {alertname: OrleansStoreJobsDead, eval_time: 235m}
