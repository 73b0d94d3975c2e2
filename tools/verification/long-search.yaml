# Runs one long search on many machines. Each pod checks out your commit, runs its shard, and prints the
# result as one line of JSON. A pod fails if its command does; the others go on. After a broken lemma, every
# shard of `verify` fails, so look for the one whose "verdict" is "unsafe".
#
#   kubectl apply -f tools/verification/long-search.yaml
#   kubectl logs -l job-name=raftchart-search --tail=1 --prefix
#
# Traces end with their pod. To get that of search 17 on your machine:
#
#   npm run verify -- --deep 17 --shard 17/17
apiVersion: batch/v1
kind: Job
metadata:
  name: raftchart-search
spec:
  completionMode: Indexed
  # The number of shards. SHARDS below must be the same.
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
      # A search is deterministic, so it would only fail again. Other failures, as of a download, are retried.
      - action: FailIndex
        onExitCodes:
          operator: In
          values: [1, 2]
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
            # A commit, because a branch could move between two pods. The edit is the last change of spec/.
            - name: REVISION
              value: "0000000"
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
              git checkout --quiet "$REVISION" || exit 2
              npm ci >&2 || exit 3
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
