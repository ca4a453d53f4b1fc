# A node of Quorate: all settings. What stands behind a '#' shows the default, or an example where there is none.
# Check a file with:  quorate node --config FILE --check
# Paths are relative to this file, and may have ~ and ${NAME}. Durations are written 500ms, 10s, 5m, 2h; sizes 512B, 64KiB, 8MiB, 2GiB.

# Name of the node, unique in the cluster: lower-case letters, digits, dashes.
node: n1

# Where other nodes and clients connect. Without a tls section only the loopback interface is allowed.
listen: 127.0.0.1:7001

# Address that others use to reach this node, where it is not the one above.
# advertise: n1.example.org:7001

# Where to look for the other nodes of the cluster. Needed only when they all change their addresses at once.
# seeds: [127.0.0.1:7001, 127.0.0.1:7002, 127.0.0.1:7003]

# Forms the cluster without 'quorate init', once all these peers run with the same lists. It has no effect afterwards.
# bootstrap:
#   peers: [127.0.0.1:7001, 127.0.0.1:7002, 127.0.0.1:7003]
#   shards: [{name: orders, application: kv, consensus: raft}]
#   routes: [{name: all-orders, ranges: [{shard: orders}]}]

# Everything this node keeps. No default; one node, one directory. An empty one is formatted at the first start.
dataDirectory: ../data/n1

# Jars with your own applications; a directory stands for an application's jar together with its libraries. Every node needs them.
# applications: [inventory.jar]

# Where the HTTP API, the topology page, /metrics and the health checks are served; left out, they are not.
http: 127.0.0.1:7101

# Further names that HTTP accepts in the Host header, such as that of a load balancer.
# httpHosts: [db.example.org]

# Other origins whose pages may call commands, queries, watches and keys. A port may be *.
# httpOrigins: [https://shop.example.com, 'http://localhost:*']

# A port for only /health, /ready and /serving. It uses the tls section, but never asks for a client certificate.
# probes: 127.0.0.1:7201

# File with a key of 32 bytes or more that this cluster and another one share, so that standbys can be reached over HTTP
# ('quorate standby attach SHARD http://HOST:PORT'). Left out, nothing is sent or taken that way. Make one: openssl rand -hex 32
# shippingKey: standby.key

# The addresses at which primaries reach this node over HTTP. It then refuses requests that were sent to any other address.
# shippingAddresses: ['http://b1.example.org:7101']

# A standby that this node leads takes the place of its primary by itself once that was silent for so long, 15s or more; left out, never. What the
# standby had not received is lost then, and a primary that was only cut off takes writes until it hears of it: see docs/standby.md.
# promoteStandbysAfter: 60s

# File with a key of 32, 48 or 64 hexadecimal digits by which archives are encrypted ('quorate archive'). Without it they are not.
# Keep a copy where the archive's readers are: without it nothing can be restored.
# archiveKey: archive.key

# Directories and S3 prefixes at or below which 'quorate backup schedule' may write, with this node's archiveKey and s3 settings.
# backupPlaces: [/mnt/backups, s3://bucket/backups]

# Directories and S3 prefixes at or below which this node writes and reads archives. Without the key, no archive can be started.
# archivePlaces: [/mnt/archive, s3://bucket/archive]

# How archives at s3://bucket/prefix are reached, where it is not AWS. The server must know conditional writes (If-None-Match).
# Credentials are found as the AWS tools do: environment, profile, role of the machine. So is the region, or else it is us-east-1.
# s3:
#   endpoint: https://s3.example.org
#   region: us-east-1

# Timings and sizes that fit each other: lan (failover within half a second), or many-shards (a
# hundred shards in a process; a leader that falls silent is replaced after 2 to 3 s, one whose process ends mostly as fast as ever).
# preset: lan

# Followers that no commit waits for, those behind the fastest majority, are sent their entries at most once in this time.
# That saves messages and fsyncs; an append takes up to as much longer when a follower of that majority stalls. 0ms sends all at once.
# sendDelay: 10ms

# Busy streams move from gRPC to plain frames on a second connection to the same port. With false, this node uses only gRPC.
# frames: true

# How fast nodes suspect each other in 'quorate members': lan probes every second, wan every five. Use the same on all nodes.
# membership: lan

# How much /metrics shows of each replica: full, or lean (about 40 series, for many shards).
# metrics: full

# What the node writes to standard error. 'quorate debug log-level' changes the level while it runs.
# log:
#   level: info            # error, warn, info or debug
#   format: text           # or json: one object on each line

# Caches and write buffers of all shards together; while the disk is behind, up to 1.7 times as much.
# With auto, 128MiB for writes, and for reads a quarter of the memory that the JVM leaves.
# memory: auto

# The heap from which the node sizes its log caches, batches and buffers. With auto, the JVM's whole heap.
# heapBudget: auto

# Threads for the flushes and compactions of all shards. With auto, one more than there are processors, up to 16.
# backgroundThreads: auto

# With auto, only checks for damage bypass the page cache. With true, all of RocksDB's files do, and with false, nothing does.
# directIo: auto

# Most of the memory for reads caches rows. With false, all of it caches blocks; verify compares each cached row with RocksDB, and is slow.
# rowCache: true

# Appends are refused while less than this is free where the data directory lies, and the node is not ready.
# diskReserve: 64MiB

# How long a stop waits for what was accepted.
# drain: 10s

# A call of tables that takes this long on this node is logged, and "quorate tables requests" shows its stages.
# slowCall: 500ms

# Encryption and authentication, for every port.
# tls:
#   certificate: n1.crt    # PEM, this node's certificate first
#   key: n1.key            # PEM (PKCS#8, PKCS#1 or SEC1), not encrypted
#   ca: ca.crt             # PEM, who signs the certificates of others
#   mutual: true           # others must show a certificate, too; false only with listen on the loopback interface, or
#   allowAnybody: false    # true: listen on any address without an accessFile; every caller that TLS admits may then do everything

# File that gives roles (reader, writer, operator, node) to certificates and tokens; 'quorate certs init' writes one. It needs mutual
# TLS, and changes to it apply without a restart. A node that listens beyond the loopback interface needs it, or tls.allowAnybody.
# accessFile: access.yaml

# What a shard takes before it refuses; shown are the defaults of preset lan.
# limits:
#   entrySize: 2MiB        # largest entry; up to 4032KiB, with many-shards 512KiB and up to 960KiB
#   queueEntries: 65536    # appends that wait or are in flight
#   queueSize: 64MiB       # their bytes

# When a shard's state is made durable and its consensus log cut: at whatever comes first.
# checkpoint:
#   interval: 1m
#   logSize: 256MiB
#   absenceLog: auto       # the most log kept for an absent member; auto is the size of the shard's checkpoint

# Checkpoints that go to or come from other members, for all shards together. Each limit applies to each direction.
# transfers:
#   count: 4               # at once; further ones wait
#   rate: 64MiB            # each second
