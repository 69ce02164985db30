apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orleansstore-dc1}
spec:
  template:
    spec:
      volumes:
        - name: tls
          secret: null
          projected:
            sources:
              - secret:
                  name: orleansstore-dc1-http
                  items: [{key: tls.crt, path: http.pem}, {key: tls.key, path: http.key}, {key: ca.crt, path: ca.pem}]
              - secret:
                  name: orleansstore-dc1-peer
                  items: [{key: tls.crt, path: peer.pem}, {key: tls.key, path: peer.key}, {key: ca.crt, path: peer-ca.pem}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orleansstore-dc2}
spec:
  template:
    spec:
      volumes:
        - name: tls
          secret: null
          projected:
            sources:
              - secret:
                  name: orleansstore-dc2-http
                  items: [{key: tls.crt, path: http.pem}, {key: tls.key, path: http.key}, {key: ca.crt, path: ca.pem}]
              - secret:
                  name: orleansstore-dc2-peer
                  items: [{key: tls.crt, path: peer.pem}, {key: tls.key, path: peer.key}, {key: ca.crt, path: peer-ca.pem}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: orleansstore-dc3}
spec:
  template:
    spec:
      volumes:
        - name: tls
          secret: null
          projected:
            sources:
              - secret:
                  name: orleansstore-dc3-http
                  items: [{key: tls.crt, path: http.pem}, {key: tls.key, path: http.key}, {key: ca.crt, path: ca.pem}]
              - secret:
                  name: orleansstore-dc3-peer
                  items: [{key: tls.crt, path: peer.pem}, {key: tls.key, path: peer.key}, {key: ca.crt, path: peer-ca.pem}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orleansstore-guard}
spec:
  template:
    spec:
      volumes:
        - name: tls
          secret: {secretName: orleansstore-dc1-http, items: [{key: ca.crt, path: ca.pem}]}
