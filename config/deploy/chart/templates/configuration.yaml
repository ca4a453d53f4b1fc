{{- if and (gt (int .Values.replicas) 0) (lt (int .Values.replicas) (int .Values.initialReplicas)) (not .Release.IsUpgrade) }}
{{- fail "replicas is less than initialReplicas, so the cluster would never form; lower both" }}
{{- end }}
{{- range list "node" "advertise" "listen" "http" "probes" "dataDirectory" "memory" "diskReserve" "tls" "accessFile" "bootstrap" "seeds" "backupPlaces" "s3" "archiveKey" }}
{{- if hasKey $.Values.settings . }}
{{- fail (printf "settings.%s is not allowed, because the chart writes that key; see its values" .) }}
{{- end }}
{{- end }}
{{- /* Helm would merge a default in values.yaml with the user's roles, and so keep an operator that they omit. */}}
{{- $roles := dict "certificates" (dict "operator" (list "operator")) }}
{{- if hasKey .Values "roles" }}
{{- $roles = .Values.roles | default dict }}
{{- end }}
{{- $certificates := dict "node" (list "quorate-node") }}
{{- range $role, $names := $roles.certificates }}
{{- if $names }}
{{- $_ := set $certificates $role $names }}
{{- else if eq $role "node" }}
{{- fail "roles.certificates.node is empty, but it must list the common name of the pods' certificate" }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate
data:
  # Each pod replaces @POD@ and @NAMESPACE@ when it starts.
  node.yaml: |
    node: @POD@
    advertise: @POD@.quorate.@NAMESPACE@.svc.{{ .Values.clusterDomain }}:7001
    listen: 0.0.0.0:7001
    http: 0.0.0.0:7101
    probes: 0.0.0.0:7201
    dataDirectory: /var/lib/quorate/data
    memory: {{ .Values.memory }}
    diskReserve: {{ .Values.storage.reserve }}
    tls:
      certificate: /etc/quorate/tls/tls.crt
      key: /etc/quorate/tls/tls.key
      ca: /etc/quorate/tls/ca.crt
    accessFile: /etc/quorate/template/access.yaml
    bootstrap:
      peers:
        {{- range until (int .Values.initialReplicas) }}
        - quorate-{{ . }}.quorate.@NAMESPACE@.svc.{{ $.Values.clusterDomain }}:7001
        {{- end }}
    # List each further pod here. If the first ones lose their volumes, they then form no second cluster beside it.
    seeds:
      {{- range untilStep (int .Values.initialReplicas) (int .Values.replicas) 1 }}
      - quorate-{{ . }}.quorate.@NAMESPACE@.svc.{{ $.Values.clusterDomain }}:7001
      {{- else }}
      # - quorate-{{ .Values.initialReplicas }}.quorate.@NAMESPACE@.svc.{{ .Values.clusterDomain }}:7001
      {{- end }}
    {{- with .Values.backups.places }}
    backupPlaces: {{ toJson . }}
    {{- end }}
    {{- with .Values.backups.s3 }}
    s3: {{ toJson . }}
    {{- end }}
    {{- if .Values.backups.keySecret }}
    archiveKey: /etc/quorate/backup/archive.key
    {{- end }}
    {{- with .Values.settings }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  access.yaml: |
    certificates:
      {{- toYaml $certificates | nindent 6 }}
    # 'quorate certs token' prints the lines of this list.
    tokens:
      {{- with $roles.tokens }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
