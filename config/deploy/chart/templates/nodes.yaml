{{- include "quorate.checkHeap" . }}
{{- include "quorate.checkDrain" . }}
{{- range .Values.extraEnv }}
{{- if has .name (list "POD" "NAMESPACE" "DOMAIN" "QUORATE_JAVA_OPTS" "QUORATE_SERVER" "QUORATE_TLS_CA" "QUORATE_TLS_CERT" "QUORATE_TLS_KEY") }}
{{- fail (printf "extraEnv may not set %s, because the chart sets it; JVM options belong in jvmOptions" .name) }}
{{- end }}
{{- end }}
{{- if hasKey (.Values.podLabels | default dict) "app.kubernetes.io/name" }}
{{- fail "podLabels may not set app.kubernetes.io/name, because the services select the pods by it" }}
{{- end }}
{{- $account := .Values.serviceAccount | default dict }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate
  replicas: {{ .Values.replicas }}
  # No pod is ready without a majority, so they must start together.
  podManagementPolicy: Parallel
  # A rolling update of parallel pods can stop one while another is down. restart-pods.sh obeys the disruption budget instead.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  # With whenScaled: Delete, scaling to zero would destroy the data.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- if or $account.create $account.name }}
      serviceAccountName: {{ $account.name | default "quorate" | quote }}
      {{- end }}
      automountServiceAccountToken: {{ $account.automountToken | default false }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ include "quorate.gracePeriod" . }}
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
      {{- with get $.Values $key }}
      {{- toYaml (dict $key .) | nindent 6 }}
      {{- end }}
      {{- end }}
      securityContext:
        {{- if hasKey .Values "podSecurityContext" }}
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
        {{- else }}
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
        {{- end }}
      affinity:
        {{- if hasKey .Values "affinity" }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: quorate}
        {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        {{- /* A constraint without a selector would count no pods, and so spread nothing. */}}
        {{- $selector := .labelSelector | default (dict "matchLabels" (dict "app.kubernetes.io/name" "quorate")) }}
        {{- toYaml (list (set (deepCopy .) "labelSelector" $selector)) | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        - name: quorate
          image: {{ .Values.image | default (printf "quorate:%s" .Chart.AppVersion) | quote }}
          {{- with .Values.imagePullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          command:
            - sh
            - -ec
            - |
              sed "s/@POD@/$POD/g; s/@NAMESPACE@/$NAMESPACE/g" /etc/quorate/template/node.yaml >/tmp/node.yaml
              if ! sed 's/#.*//; /^advertise:/d' /tmp/node.yaml | grep -qF "$POD."; then
                echo "$POD is not listed under 'seeds' in the ConfigMap quorate; add it there" >&2
                exit 2
              fi
              # After 'quorate nodes remove', the pod returns as a new node, unless its volume has replicas left to salvage.
              data=/var/lib/quorate/data
              if [ -e $data/REMOVED ] && [ -z "$(ls -A $data/set-aside 2>/dev/null)" ]; then
                mv -v $data "$(mktemp -d /var/lib/quorate/removed-XXXXXX)"
              fi
              exec quorate node --config /tmp/node.yaml
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # A new pod has a new IP address, so neither gRPC nor the JVM may cache the old one for long. Each has its own property.
            - name: QUORATE_JAVA_OPTS
              value: {{ printf "-Xmx%s -XX:MaxDirectMemorySize=%[1]s -XX:+ExitOnOutOfMemoryError -Dnetworkaddress.cache.ttl=2 -Dsun.net.inetaddr.ttl=2 %[2]s" .Values.heap (include "quorate.jvmOptions" .) | trim | quote }}
            # These are for commands that are run with kubectl exec.
            - {name: DOMAIN, value: quorate.$(NAMESPACE).svc.{{ .Values.clusterDomain }} }
            - {name: QUORATE_SERVER, value: "{{ range until (int .Values.initialReplicas) }}{{ if . }},{{ end }}quorate-{{ . }}.$(DOMAIN):7001{{ end }}"}
            - {name: QUORATE_TLS_CA, value: /etc/quorate/tls/ca.crt}
            - {name: QUORATE_TLS_CERT, value: /etc/quorate/tls/tls.crt}
            - {name: QUORATE_TLS_KEY, value: /etc/quorate/tls/tls.key}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.backups.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: grpc, containerPort: 7001}
            - {name: https, containerPort: 7101}
            - {name: probes, containerPort: 7201}
          startupProbe:
            tcpSocket: {port: probes}
            periodSeconds: 2
            failureThreshold: 150
          # /ready fails on all pods of a shard that is down, which would take the other shards out of the client service.
          readinessProbe:
            httpGet: {path: {{ .Values.readinessPath | default "/serving" }}, port: probes, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
          # /health fails when one replica needs an operator. A restart would not cure that, and would disturb all other shards.
          livenessProbe:
            tcpSocket: {port: probes}
            periodSeconds: 10
            failureThreshold: 6
          # The worst case is the heap, the direct buffers, 1.7 times the node's 'memory', and half a GiB for the JVM itself.
          resources:
            {{- include "quorate.resources" . | nindent 12 }}
          securityContext:
            {{- if hasKey .Values "securityContext" }}
            {{- toYaml .Values.securityContext | nindent 12 }}
            {{- else }}
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: template, mountPath: /etc/quorate/template, readOnly: true}
            - {name: tls, mountPath: /etc/quorate/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.backups.keySecret }}
            - {name: backup-key, mountPath: /etc/quorate/backup, readOnly: true}
            {{- end }}
            {{- if .Values.backups.claim }}
            - {name: backups, mountPath: /var/backups/quorate}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: template, configMap: {name: quorate}}
        - {name: tls, secret: {secretName: {{ quote .Values.tls.secret }}, defaultMode: 0440}}
        - {name: tmp, emptyDir: {}}
        {{- with .Values.backups.keySecret }}
        - {name: backup-key, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.backups.claim }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.storage.size }}}
