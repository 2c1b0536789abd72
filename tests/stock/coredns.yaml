---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: coredns}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: coredns}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: coredns, namespace: kube-system}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: coredns}
data:
  Corefile: |
    .:53 {
        kubernetes cluster.local
    }
---
apiVersion: v1
kind: Service
metadata: {name: kube-dns}
spec: {clusterIP: 10.96.0.10, selector: {app: coredns}, ports: [{port: 53, protocol: UDP}]}
---
apiVersion: v1
kind: Pod
metadata: {name: coredns, labels: {app: coredns}}
spec:
  nodeName: web1
  serviceAccountName: coredns
  dnsPolicy: Default
  containers: [{name: coredns, image: "localhost/coredns:1", volumeMounts: [{name: config, mountPath: /etc/coredns}]}]
  volumes: [{name: config, configMap: {name: coredns}}]
