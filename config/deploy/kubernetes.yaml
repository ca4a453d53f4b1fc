# The chart with its default values, as 'helm template quorate config/deploy/chart' prints it. docs/install.md shows how to create its secret.
---
# Source: quorate/templates/budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  # An unready pod may still vote, so the budget keeps its default policy for those.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}

---
# Source: quorate/templates/configuration.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate
data:
  # Each pod replaces @POD@ and @NAMESPACE@ when it starts.
  node.yaml: |
    node: @POD@
    advertise: @POD@.quorate.@NAMESPACE@.svc.cluster.local:7001
    listen: 0.0.0.0:7001
    http: 0.0.0.0:7101
    probes: 0.0.0.0:7201
    dataDirectory: /var/lib/quorate/data
    memory: 512MiB
    diskReserve: 1GiB
    tls:
      certificate: /etc/quorate/tls/tls.crt
      key: /etc/quorate/tls/tls.key
      ca: /etc/quorate/tls/ca.crt
    accessFile: /etc/quorate/template/access.yaml
    bootstrap:
      peers:
        - quorate-0.quorate.@NAMESPACE@.svc.cluster.local:7001
        - quorate-1.quorate.@NAMESPACE@.svc.cluster.local:7001
        - quorate-2.quorate.@NAMESPACE@.svc.cluster.local:7001
    # List each further pod here. If the first ones lose their volumes, they then form no second cluster beside it.
    seeds:
      # - quorate-3.quorate.@NAMESPACE@.svc.cluster.local:7001
  access.yaml: |
    certificates:
      node:
      - quorate-node
      operator:
      - operator
    # 'quorate certs token' prints the lines of this list.
    tokens:

---
# Source: quorate/templates/services.yaml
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
# Source: quorate/templates/services.yaml
# HTTP clients use this name, which leads only to ready pods. gRPC clients connect to the pods' own names.
apiVersion: v1
kind: Service
metadata:
  name: quorate-client
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: https, port: 7101}

---
# Source: quorate/templates/nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate
  replicas: 3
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
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
      containers:
        - name: quorate
          image: "quorate:0.10.0"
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
              value: "-Xmx1g -XX:MaxDirectMemorySize=1g -XX:+ExitOnOutOfMemoryError -Dnetworkaddress.cache.ttl=2 -Dsun.net.inetaddr.ttl=2"
            # These are for commands that are run with kubectl exec.
            - {name: DOMAIN, value: quorate.$(NAMESPACE).svc.cluster.local }
            - {name: QUORATE_SERVER, value: "quorate-0.$(DOMAIN):7001,quorate-1.$(DOMAIN):7001,quorate-2.$(DOMAIN):7001"}
            - {name: QUORATE_TLS_CA, value: /etc/quorate/tls/ca.crt}
            - {name: QUORATE_TLS_CERT, value: /etc/quorate/tls/tls.crt}
            - {name: QUORATE_TLS_KEY, value: /etc/quorate/tls/tls.key}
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
            httpGet: {path: /serving, port: probes, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
          # /health fails when one replica needs an operator. A restart would not cure that, and would disturb all other shards.
          livenessProbe:
            tcpSocket: {port: probes}
            periodSeconds: 10
            failureThreshold: 6
          # The worst case is the heap, the direct buffers, 1.7 times the node's 'memory', and half a GiB for the JVM itself.
          resources:
            limits: {memory: 4Gi}
            requests: {cpu: "1", memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: template, mountPath: /etc/quorate/template, readOnly: true}
            - {name: tls, mountPath: /etc/quorate/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: template, configMap: {name: quorate}}
        - {name: tls, secret: {secretName: "quorate-tls", defaultMode: 0440}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"}
