# Holds the disruption budget while files lack copies. The datacenters themselves must stay ready then, or clients could not reach them.
# It is also unready while a silo is unreachable, so that it can leave a node whose datacenter was evicted first and has used up the budget.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orleansstore-guard
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: orleansstore-guard}
  template:
    metadata:
      labels: {app.kubernetes.io/name: orleansstore-guard}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: guard
          image: orleansstore
          command: [sleep, infinity]
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: OSTORE_ENDPOINTS, value: "https://orleansstore.$(POD_NAMESPACE).svc:5101"}
            - {name: OSTORE_CA, value: /etc/orleansstore/tls/ca.pem}
          readinessProbe:
            exec:
              command:
                - sh
                - -ec
                - |
                  status=`ostore status --output json --token-file /etc/orleansstore/monitor/token`
                  case $status in *'"files-degraded"'* | *'"datacenter-unreachable"'*) exit 1 ;; esac
            periodSeconds: 10
            timeoutSeconds: 20
            failureThreshold: 1
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tls, mountPath: /etc/orleansstore/tls, readOnly: true}
            - {name: monitor, mountPath: /etc/orleansstore/monitor, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: orleansstore-dc1-tls, items: [{key: ca.pem, path: ca.pem}]}
        - name: monitor
          secret: {secretName: orleansstore-monitor, optional: true}
