apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../datacenter]
nameSuffix: -dc2
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: orleansstore}
      spec:
        selector:
          matchLabels: {app.kubernetes.io/instance: dc2}
        template:
          metadata:
            labels: {app.kubernetes.io/instance: dc2}
          spec:
            containers:
              - name: server
                env:
                  - {name: ORLEANSSTORE__DATACENTER, value: dc2}
                  - {name: ORLEANSSTORE__REMOTES, value: "dc1=orleansstore-dc1-0.orleansstore-pods:5201,dc3=orleansstore-dc3-0.orleansstore-pods:5201"}
            volumes:
              - name: tls
                secret: {secretName: orleansstore-dc2-tls}
