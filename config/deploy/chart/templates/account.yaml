{{- with .Values.serviceAccount }}
{{- if .create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .name | default "quorate" | quote }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- else if .annotations }}
{{- fail "serviceAccount.annotations would have no effect without serviceAccount.create" }}
{{- end }}
{{- end }}
