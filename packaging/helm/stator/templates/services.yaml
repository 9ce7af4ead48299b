# For clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ toJson .Release.Name }}
spec:
  selector: {app: {{ toJson .Release.Name }}}
  ports:
    - {name: http, port: 8000}
---
# For the nodes among themselves, which look for each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ toJson .Release.Name }}}
  ports:
    - {name: rpc, port: 7400}
