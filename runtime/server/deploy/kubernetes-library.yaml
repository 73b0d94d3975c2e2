# Three members of a program that uses the library. See docs/library/kubernetes.md.

# For clients: only members that are ready.
apiVersion: v1
kind: Service
metadata: { name: shop }
spec:
  selector: { app: shop }
  ports: [{ name: client, port: 2400 }]
---
# For members and operators, who must reach a member before it is ready.
apiVersion: v1
kind: Service
metadata: { name: shop-peers }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: shop }
  ports: [{ name: peer, port: 2380 }, { name: client, port: 2400 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: shop }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: shop } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: shop-scripts }
data:
  admin.sh: |
    members=shop-0.shop-peers:2400,shop-1.shop-peers:2400,shop-2.shop-peers:2400
    export RAFTCHART_ADMIN_ENDPOINTS="${RAFTCHART_ADMIN_ENDPOINTS:-$members}"
    exec node_modules/.bin/raftchart admin "$@"
  # A pod cannot tell a first start from a lost volume, so an operator decides. The decision is stored on the
  # volume and is lost with it. A setting would stay, and let two empty volumes bootstrap a second cluster.
  wait.sh: |
    trap 'exit 1' TERM
    [ -e /data/member/member.env ] || echo 'This volume has no member. Run setup.sh new, join or restore.'
    until [ -e /data/member/member.env ]; do sleep 1; done
  setup.sh: |
    set -eu
    admin() { sh /etc/shop/admin.sh "$@"; }
    refuse() { echo "Cannot set up $HOSTNAME: $1" >&2; exit 1; }
    # The full name, so that clients in other namespaces can use the addresses that they learn.
    address() { echo "$1.shop-peers.$NAMESPACE.svc:2380"; }
    peer() { echo "\"$1\":\"$(address "$2")\""; }

    [ ! -e /data/member/member.env ] || refuse 'its volume has a member. Check that the others have the data, and use a new volume.'
    # A new volume needs an id that was never used.
    id="$HOSTNAME-$(date -u +%Y%m%d%H%M%S)"
    peers="$(peer "$id" "$HOSTNAME")"
    join=false
    case "${1:-}" in
      new)
        [ -z "$(admin status 2>/dev/null)" ] || refuse 'a member is running. Use join or restore.'
        ;;
      join)
        # The member of the lost volume, or that of an interrupted attempt.
        for old in $(admin status | awk -v own="$(address "$HOSTNAME")" '$3 == own { print $1 }'); do
          admin remove-member "$old" >/dev/null
          echo "Removed $old."
        done
        admin add-member "$id" "$(address "$HOSTNAME")" >/dev/null
        join=true
        ;;
      restore)
        trap 'rm -f /data/received.backup' EXIT
        cat >/data/received.backup
        admin restore /data/received.backup --data-dir /data/member
        # Restored members reject all others, so they can use these ids again.
        id="$HOSTNAME"
        peers="$(peer shop-0 shop-0),$(peer shop-1 shop-1),$(peer shop-2 shop-2)"
        ;;
      *) refuse 'the argument must be new, join or restore.' ;;
    esac
    # After a restore that has failed, new and join must be able to start.
    rm -rf /data/member/restore.unfinished
    mkdir -p /data/member
    echo "export ID=$id PEERS='{$peers}' JOIN=$join" >/data/member/member.env.part
    sync /data/member/member.env.part
    echo "$HOSTNAME starts as $id."
    mv /data/member/member.env.part /data/member/member.env
  # With `exec`, the program receives SIGTERM, and transfers leadership before it exits.
  start.sh: |
    set -eu
    . /data/member/member.env
    exec node pod.js
  backup.sh: |
    set -eu
    rm -f /backups/shop-*.part
    exec sh /etc/shop/admin.sh backup /backups/shop.backup --keep "$KEEP"
  # Prints the backup with the given name. The default is the latest, unless that may be of an emptied cluster.
  fetch.sh: |
    set -eu
    [ $# = 0 ] || exec cat "/backups/$1"
    for file in /backups/shop-*.backup; do
      contents=$(sh /etc/shop/admin.sh verify "$file") || continue
      history=$(echo "$contents" | grep '^It has' || echo 'It has no history id.')
      lacks=$(echo "$contents" | grep '^NOT INCLUDED' || true)
      echo "${file##*/}, $(wc -c <"$file") bytes. $history" $lacks >&2
      [ "$history" = "${previous:-$history}" ] || mixed=true
      previous=$history
    done
    [ -n "${mixed:-}${lacks:-}" ] || exec cat "$file"
    echo 'The latest backup is incomplete, or these are of several histories. Name one after fetch.sh.' >&2
    exit 1
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: shop }
spec:
  serviceName: shop-peers
  replicas: 3
  # Start all pods at once: no member becomes ready until a majority is running.
  podManagementPolicy: Parallel
  # One pod at a time, and the next only when that one is ready.
  updateStrategy: { type: RollingUpdate }
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          # Otherwise a tainted node, such as the control plane, counts as empty, and pods stay Pending.
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: shop } }
      initContainers:
        - name: setup
          image: shop
          command: [sh, /etc/shop/wait.sh]
          env:
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: RAFTCHART_ADMIN_SECRET, valueFrom: { secretKeyRef: { name: shop, key: admin } } }
          resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 2Gi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: scripts, mountPath: /etc/shop }
      containers:
        - name: member
          image: shop
          command: [sh, /etc/shop/start.sh]
          env:
            - { name: PEER_SECRET, valueFrom: { secretKeyRef: { name: shop, key: peer } } }
            - { name: CLIENT_SECRET, valueFrom: { secretKeyRef: { name: shop, key: client } } }
            - { name: RAFTCHART_ADMIN_SECRET, valueFrom: { secretKeyRef: { name: shop, key: admin } } }
          ports:
            - { name: peer, containerPort: 2380 }
            - { name: client, containerPort: 2400 }
            - { name: health, containerPort: 9090 }
          # Allows an hour to read a snapshot or a backup.
          startupProbe:
            httpGet: { path: /livez, port: health }
            timeoutSeconds: 10
            failureThreshold: 360
          # Fails while the member is applying its log, so a rolling update waits until it could lead.
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            timeoutSeconds: 10
          # Succeeds even without a leader, because restarting voters would only delay an election.
          livenessProbe:
            httpGet: { path: /livez, port: health }
            timeoutSeconds: 10
            failureThreshold: 6
          resources: { requests: { cpu: 500m, memory: 1Gi }, limits: { memory: 2Gi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: scripts, mountPath: /etc/shop }
      volumes: [{ name: scripts, configMap: { name: shop-scripts } }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
---
# Without the label `app: shop`, by which a restore deletes the volumes of the members.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: shop-backups }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 20Gi } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: shop-backup }
spec:
  schedule: '0 3 * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Otherwise a job that cannot start would block all later ones.
      activeDeadlineSeconds: 3600
      # Each attempt that lacks a group writes a file.
      backoffLimit: 1
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: shop
              command: [sh, /etc/shop/backup.sh]
              env:
                - { name: KEEP, value: '14' }
                - { name: RAFTCHART_ADMIN_SECRET, valueFrom: { secretKeyRef: { name: shop, key: admin } } }
              resources: { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 2Gi } }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: scripts, mountPath: /etc/shop }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: shop-backups } }
            - { name: scripts, configMap: { name: shop-scripts } }
---
# Scale this up to read the backups, and down again: a backup on another node cannot attach the volume.
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop-backups }
spec:
  replicas: 0
  selector: { matchLabels: { app: shop-backups } }
  template:
    metadata: { labels: { app: shop-backups } }
    spec:
      terminationGracePeriodSeconds: 1
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: reader
          image: shop
          command: [sleep, '86400']
          resources: { requests: { cpu: 10m, memory: 32Mi }, limits: { memory: 1Gi } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: backups, mountPath: /backups, readOnly: true }
            - { name: scripts, mountPath: /etc/shop }
      volumes:
        - { name: backups, persistentVolumeClaim: { claimName: shop-backups } }
        - { name: scripts, configMap: { name: shop-scripts } }
