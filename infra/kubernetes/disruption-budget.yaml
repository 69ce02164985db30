# One budget for all datacenters: a drain evicts the next pod only after the previous one has caught up.
# The guard counts as a fourth pod. It is unready while files lack copies, which uses up the budget.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orleansstore
spec:
  maxUnavailable: 1
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [orleansstore, orleansstore-guard]}
