# Takes the certificates from cert-manager, whose secrets have the files tls.crt, tls.key and ca.crt.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [certificates.yaml]
patches:
  - path: volumes.yaml
