apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../datacenter]
nameSuffix: -dc3
replicas:
  - {name: orleansstore, count: 1}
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
            # A zone should not have silos of two datacenters.
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                  - weight: 100
                    podAffinityTerm:
                      topologyKey: topology.kubernetes.io/zone
                      labelSelector:
                        matchLabels: {app.kubernetes.io/name: orleansstore}
                        matchExpressions: [{key: app.kubernetes.io/instance, operator: NotIn, values: [dc3]}]
            containers:
              - name: server
                env:
                  - {name: ORLEANSSTORE__DATACENTER, value: dc3}
                  # The first pod founds the datacenter, unless one of the others has the store. They need not exist.
                  - name: ORLEANSSTORE__SEED
                    value: "orleansstore-dc3-0.orleansstore-pods:5201,orleansstore-dc3-1.orleansstore-pods:5201,orleansstore-dc3-2.orleansstore-pods:5201"
                  - {name: ORLEANSSTORE__REMOTES, value: "dc1=orleansstore-dc1-0.orleansstore-pods:5201,dc2=orleansstore-dc2-0.orleansstore-pods:5201"}
            volumes:
              - name: tls
                secret: {secretName: orleansstore-dc3-tls}
