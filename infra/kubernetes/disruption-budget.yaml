# One budget for all datacenters: a drain evicts the next pod only after the previous one has caught up.
# The guard counts as a fourth pod. It is unready while files lack copies or a silo is unreachable, which uses up the budget.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orleansstore
spec:
  maxUnavailable: 1
  # Otherwise an unready guard or a broken datacenter would block the drain of its own node.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [orleansstore, orleansstore-guard]}
