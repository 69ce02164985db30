apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../datacenter]
nameSuffix: -dc1
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: orleansstore}
      spec:
        selector:
          matchLabels: {app.kubernetes.io/instance: dc1}
        template:
          metadata:
            labels: {app.kubernetes.io/instance: dc1}
          spec:
            containers:
              - name: server
                env:
                  - {name: ORLEANSSTORE__DATACENTER, value: dc1}
                  - {name: ORLEANSSTORE__REMOTES, value: "dc2=orleansstore-dc2-0.orleansstore-pods:5201,dc3=orleansstore-dc3-0.orleansstore-pods:5201"}
            volumes:
              - name: tls
                secret: {secretName: orleansstore-dc1-tls}
