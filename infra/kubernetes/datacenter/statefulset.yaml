# One datacenter. The folders dc1 to dc3 add its name, its certificates and the addresses of the others.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orleansstore
spec:
  # Each pod is a silo with its own volume. Before you lower the count, run `ostore silo remove` for the pods that will go.
  replicas: 1
  # After an outage, the first pod may need the others to become ready.
  podManagementPolicy: Parallel
  serviceName: orleansstore-pods
  # Rolling updates of three StatefulSets would restart all datacenters at once.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels:
      app.kubernetes.io/name: orleansstore
  template:
    metadata:
      labels:
        app.kubernetes.io/name: orleansstore
    spec:
      # A service named orleansstore-http would set ORLEANSSTORE_HTTP_PORT, which the server refuses as a misspelt setting.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # The preStop hook takes up to 60 s, and the stop itself up to 10 s.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: orleansstore}
      containers:
        - name: server
          image: orleansstore
          ports:
            - {name: https, containerPort: 5101}
            - {name: gateway, containerPort: 5201}
            - {name: silo, containerPort: 5301}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: ORLEANSSTORE__ADVERTISE
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: ORLEANSSTORE__HTTP, value: "0.0.0.0:5101"}
            - {name: ORLEANSSTORE__PUBLICHTTP, value: "https://$(POD_NAME).orleansstore-pods.$(POD_NAMESPACE).svc:5101"}
            - {name: ORLEANSSTORE__PUBLICGATEWAY, value: "$(POD_NAME).orleansstore-pods:5201"}
            - {name: ORLEANSSTORE__GATEWAYPORT, value: "5201"}
            - {name: ORLEANSSTORE__SILOPORT, value: "5301"}
            - {name: ORLEANSSTORE__ACCESS, value: "on"}
            - {name: ORLEANSSTORE__HTTPCERTIFICATE, value: /etc/orleansstore/tls/http.pem}
            - {name: ORLEANSSTORE__HTTPKEY, value: /etc/orleansstore/tls/http.key}
            - {name: ORLEANSSTORE__PEERCERTIFICATE, value: /etc/orleansstore/tls/peer.pem}
            - {name: ORLEANSSTORE__PEERKEY, value: /etc/orleansstore/tls/peer.key}
            - {name: ORLEANSSTORE__PEERAUTHORITY, value: /etc/orleansstore/tls/peer-ca.pem}
            - {name: ORLEANSSTORE__LOGFORMAT, value: json}
            # For ostore in this container.
            - {name: OSTORE_ENDPOINTS, value: "https://localhost:5101"}
            - {name: OSTORE_CA, value: /etc/orleansstore/tls/ca.pem}
          # The port opens after the log has been read, which may take long.
          startupProbe:
            httpGet: {scheme: HTTPS, port: https, path: /health/live}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          # This does not depend on the other datacenters, because a restart would not bring them back.
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /health/live}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /health/ready}
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            # Waits until the store can do without this silo. A hook can delay a stop, but not prevent it.
            preStop:
              exec:
                command:
                  - timeout
                  - "60"
                  - sh
                  - -c
                  - until ostore datacenter ok-to-stop --token-file /etc/orleansstore/monitor/token; do sleep 1; done
          # A CPU limit would pause the process, and cause elections.
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          # Files that are mounted with subPath would never be renewed.
          volumeMounts:
            - {name: data, mountPath: /var/lib/orleansstore}
            - {name: tls, mountPath: /etc/orleansstore/tls, readOnly: true}
            - {name: monitor, mountPath: /etc/orleansstore/monitor, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # The token can be issued only once the store runs.
        - name: monitor
          secret: {secretName: orleansstore-monitor, optional: true}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
