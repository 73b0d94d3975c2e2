# Runs one long search on many machines. Each pod checks out your commit, runs its shard, and prints the
# result as one line of JSON. A pod fails if its shard finds a violation; the others go on.
#
#   kubectl apply -f tools/check/long-search.yaml
#   kubectl get job raftchart-search -o jsonpath='{.status.failedIndexes}'
#   kubectl logs -l job-name=raftchart-search --tail=1
apiVersion: batch/v1
kind: Job
metadata:
  name: raftchart-search
spec:
  completionMode: Indexed
  # The number of shards. SHARDS below must be the same.
  completions: 8
  parallelism: 8
  # A shard is deterministic, so it would only fail again. An evicted pod does not count, and is replaced.
  backoffLimitPerIndex: 0
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: search
          image: node:24
          env:
            - name: REPOSITORY
              value: https://git.example.com/your/raftchart.git
            # The edit is the last commit up to this one that changes spec/.
            - name: REVISION
              value: main
            # Or: simulate -- --runs 1000000, or: fuzz -- --runs 100000000
            - name: SEARCH
              value: verify -- --deep 800
            - name: SHARDS
              value: "8"
          command:
            - sh
            - -ec
            - |
              cd "$HOME"
              git clone --quiet "$REPOSITORY" raftchart
              cd raftchart
              git checkout --quiet "$REVISION"
              npm ci >&2
              exec npm run -s $SEARCH --shard "$(expr "$JOB_COMPLETION_INDEX" + 1)/$SHARDS" --json
          resources:
            requests:
              cpu: "2"
              memory: 4Gi
            limits:
              cpu: "2"
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
