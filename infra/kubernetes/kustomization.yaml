# Three datacenters in one cluster, with TLS and access control. See infra/docs/operate/deployment.md for the secrets.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: orleansstore
resources: [services.yaml, disruption-budget.yaml, guard.yaml, dc1, dc2, dc3]
# To let cert-manager issue the certificates:
#components: [cert-manager]
images:
  # Add newName with the place to which you pushed the image.
  - name: orleansstore
    newTag: 0.10.0
