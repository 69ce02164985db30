# One budget for all datacenters: a drain evicts the next pod only after the previous one has caught up.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orleansstore
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: orleansstore
