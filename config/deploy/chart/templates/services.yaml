apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  clusterIP: None
  # A node becomes ready only after it has reached the others by these names.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: grpc, port: 7001}
    - {name: https, port: 7101}
---
# HTTP clients use this name, which leads only to ready pods. gRPC clients connect to the pods' own names.
apiVersion: v1
kind: Service
metadata:
  name: quorate-client
  {{- with (.Values.clientService).annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with (.Values.clientService).type }}
  type: {{ . }}
  {{- end }}
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: https, port: 7101}
