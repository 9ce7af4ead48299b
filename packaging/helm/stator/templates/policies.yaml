# Nodes are drained one at a time: two zones of three have to be there.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ toJson .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ toJson .Release.Name }}}
---
# Only the nodes reach the port that they talk to each other on.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ toJson .Release.Name }}
spec:
  podSelector:
    matchLabels: {app: {{ toJson .Release.Name }}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: {{ toJson .Release.Name }}}
    - ports:
        - port: 8000
        - port: 9464
