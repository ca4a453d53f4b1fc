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
      labels: {app.kubernetes.io/name: quorate}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: quorate}
      containers:
        - name: quorate
          image: {{ .Values.image | default (printf "quorate:%s" .Chart.AppVersion) | quote }}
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
              value: -Xmx{{ .Values.heap }} -XX:MaxDirectMemorySize={{ .Values.heap }} -XX:+ExitOnOutOfMemoryError -Dnetworkaddress.cache.ttl=2 -Dsun.net.inetaddr.ttl=2
            # These are for commands that are run with kubectl exec.
            - {name: DOMAIN, value: quorate.$(NAMESPACE).svc.{{ .Values.clusterDomain }} }
            - {name: QUORATE_SERVER, value: "{{ range until (int .Values.initialReplicas) }}{{ if . }},{{ end }}quorate-{{ . }}.$(DOMAIN):7001{{ end }}"}
            - {name: QUORATE_TLS_CA, value: /etc/quorate/tls/ca.crt}
            - {name: QUORATE_TLS_CERT, value: /etc/quorate/tls/tls.crt}
            - {name: QUORATE_TLS_KEY, value: /etc/quorate/tls/tls.key}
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
          readinessProbe:
            httpGet: {path: /ready, port: probes, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
          # /health fails when one replica needs an operator. A restart would not cure that, and would disturb all other shards.
          livenessProbe:
            tcpSocket: {port: probes}
            periodSeconds: 10
            failureThreshold: 6
          # The worst case is the heap, the direct buffers, 1.7 times the node's 'memory', and half a GiB for the JVM itself.
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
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
