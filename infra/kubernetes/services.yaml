# For clients. It leads only to silos that are ready.
apiVersion: v1
kind: Service
metadata:
  name: orleansstore
spec:
  selector:
    app.kubernetes.io/name: orleansstore
  ports:
    - {name: https, port: 5101, targetPort: https}
---
# Gives each pod a DNS name. A silo becomes ready only after it has reached the others, so the names must exist before that.
apiVersion: v1
kind: Service
metadata:
  name: orleansstore-pods
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: orleansstore
  ports:
    - {name: gateway, port: 5201, targetPort: gateway}
