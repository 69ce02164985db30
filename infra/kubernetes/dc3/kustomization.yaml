apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../datacenter]
nameSuffix: -dc3
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: orleansstore}
      spec:
        selector:
          matchLabels: {app.kubernetes.io/instance: dc3}
        template:
          metadata:
            labels: {app.kubernetes.io/instance: dc3}
          spec:
            containers:
              - name: server
                env:
                  - {name: ORLEANSSTORE__DATACENTER, value: dc3}
                  - {name: ORLEANSSTORE__REMOTES, value: "dc1=orleansstore-dc1-0.orleansstore-pods:5201,dc2=orleansstore-dc2-0.orleansstore-pods:5201"}
            volumes:
              - name: tls
                secret: {secretName: orleansstore-dc3-tls}
