# Create the issuers orleansstore-http and orleansstore-peer first. Every certificate of the second one has full access to the store.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: orleansstore-dc1-http}
spec:
  secretName: orleansstore-dc1-http
  issuerRef: {name: orleansstore-http}
  commonName: orleansstore.orleansstore.svc
  dnsNames: [orleansstore.orleansstore.svc, "*.orleansstore-pods.orleansstore.svc", localhost]
  usages: [digital signature, server auth]
  privateKey: {algorithm: ECDSA}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: orleansstore-dc1-peer}
spec:
  secretName: orleansstore-dc1-peer
  issuerRef: {name: orleansstore-peer}
  commonName: dc1
  dnsNames: [dc1]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: orleansstore-dc2-http}
spec:
  secretName: orleansstore-dc2-http
  issuerRef: {name: orleansstore-http}
  commonName: orleansstore.orleansstore.svc
  dnsNames: [orleansstore.orleansstore.svc, "*.orleansstore-pods.orleansstore.svc", localhost]
  usages: [digital signature, server auth]
  privateKey: {algorithm: ECDSA}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: orleansstore-dc2-peer}
spec:
  secretName: orleansstore-dc2-peer
  issuerRef: {name: orleansstore-peer}
  commonName: dc2
  dnsNames: [dc2]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: orleansstore-dc3-http}
spec:
  secretName: orleansstore-dc3-http
  issuerRef: {name: orleansstore-http}
  commonName: orleansstore.orleansstore.svc
  dnsNames: [orleansstore.orleansstore.svc, "*.orleansstore-pods.orleansstore.svc", localhost]
  usages: [digital signature, server auth]
  privateKey: {algorithm: ECDSA}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: orleansstore-dc3-peer}
spec:
  secretName: orleansstore-dc3-peer
  issuerRef: {name: orleansstore-peer}
  commonName: dc3
  dnsNames: [dc3]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA}
