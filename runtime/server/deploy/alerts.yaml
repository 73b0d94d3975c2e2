# Prometheus alerting rules. They expect one scrape job, named raftchart, for all servers of a cluster.
groups:
  - name: raftchart
    rules:
      - alert: RaftchartServerDown
        expr: up{job="raftchart"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is down.'
          description: >-
            Restart it with its data; its log says why it exited. If its disk is lost, remove the
            member and add it again.
      - alert: RaftchartMajorityLost
        expr: sum by (job) (up{job="raftchart"}) <= count by (job) (up{job="raftchart"}) / 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Quorum is lost (running servers: {{ $value }}). No writes are possible.'
          description: >-
            Start the others with their data: nothing is lost. If a majority has lost its data, see
            docs/operations/recovery.md.
      - alert: RaftchartNoLeader
        expr: etcd_server_has_leader{job="raftchart"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has no leader.'
          description: >-
            If a majority is running, check that this server can reach their peer ports. Otherwise
            start the others.
      - alert: RaftchartManyLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total{job="raftchart"}[15m]) >= 4
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has seen {{ $value | printf "%.0f" }} new leaders in 15 minutes.'
          description: >-
            Look for a server that keeps restarting or lacks CPU. If the servers are far apart, raise
            --election-timeout.
      - alert: RaftchartDataDiffers
        expr: raftchart_corrupt_member{job="raftchart"} == 1
        labels: { severity: critical }
        annotations:
          summary: 'The data of member {{ $labels.member }} differs from that of the others.'
          description: >-
            Remove the member, add it again with an empty directory, then run etcdctl alarm disarm. Member
            0: no majority agrees.
      - alert: RaftchartFollowerBehind
        expr: raftchart_follower_caught_up{job="raftchart"} == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Member {{ $labels.member }} is not catching up with the leader.'
          description: >-
            If it is running, check its disk, network and CPU. Until it catches up, the cluster is less
            tolerant of failures.
      - alert: RaftchartFailedCalls
        expr: |
          sum by (instance, grpc_method) (rate(grpc_server_handled_total{job="raftchart",
            grpc_code=~"Unknown|DeadlineExceeded|ResourceExhausted|Internal|Unavailable|DataLoss"}[5m]))
          / sum by (instance, grpc_method) (rate(grpc_server_handled_total{job="raftchart"}[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of {{ $labels.grpc_method }} calls fail.'
          description: >-
            The label grpc_code of grpc_server_handled_total has the reason. Unavailable: there was no
            leader, or it was too slow. ResourceExhausted: the store is full, or was full and needs
            etcdctl alarm disarm.
      - alert: RaftchartFailedProposals
        expr: increase(etcd_server_proposals_failed_total{job="raftchart"}[15m]) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | printf "%.0f" }} writes on {{ $labels.instance }} have failed in 15 minutes.'
          description: >-
            There was no leader, it was too slow, or a store or disk is full: look for other alerts.
      - alert: RaftchartSlowCalls
        expr: |
          histogram_quantile(0.99, sum by (instance, grpc_method, le) (rate(grpc_server_handling_seconds_bucket{
            job="raftchart", grpc_type="unary", grpc_method!~"Defragment|Lock|Campaign"}[5m]))) > 0.15
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 latency of {{ $labels.grpc_method }} is {{ $value | humanizeDuration }}.'
          description: >-
            Look for other alerts, such as those about disk and network. If there are none, the CPU is
            busy, or the requests are large.
      - alert: RaftchartSlowNetwork
        expr: |
          histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job="raftchart"}[5m])) > 0.15
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A round trip from {{ $labels.instance }} to {{ $labels.To }} takes {{ $value | humanizeDuration }}.'
          description: >-
            Check the network. If only one server reports long round trips, its CPU is busy.
      - alert: RaftchartSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="raftchart"}[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 fsync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}.'
          description: >-
            Move the data directory to a faster or dedicated disk.
      - alert: RaftchartDiskFull
        expr: raftchart_disk_full{job="raftchart"} == 1
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is full.'
          description: >-
            Free some space; the server then resumes automatically. Until then, clients should use other
            servers.
      - alert: RaftchartStoreNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes{job="raftchart"} / etcd_server_quota_backend_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The store of {{ $labels.instance }} has reached {{ $value | humanizePercentage }} of its quota.'
          description: >-
            When it is full, all servers refuse puts, until you run etcdctl alarm disarm. Before that,
            delete keys and compact, or restart all servers with a higher --quota-backend-bytes.
      - alert: RaftchartFewFilesLeft
        expr: process_open_fds{job="raftchart"} / process_max_fds > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          description: >-
            Start it with a higher limit (LimitNOFILE= in the systemd unit, or ulimit -n), or close
            unused connections.
      - alert: RaftchartTooManyClients
        expr: increase(raftchart_clients_at_limit_total{job="raftchart"}[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses clients, or closes idle connections for new ones.'
          description: >-
            Close unused connections, or use other servers of the cluster. If its log says that the process
            may open too few files, start it with a higher limit.
