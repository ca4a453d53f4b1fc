# /etc/quorate/node.yaml for the systemd unit and the container image. Set node and advertise on each machine.
node: n1
advertise: n1.example.org:7001
listen: 0.0.0.0:7001
http: 0.0.0.0:7101
dataDirectory: /var/lib/quorate/data
memory: 512MiB
diskReserve: 1GiB
tls:
  certificate: /etc/quorate/tls/tls.crt
  key: /etc/quorate/tls/tls.key
  ca: /etc/quorate/tls/ca.crt
accessFile: /etc/quorate/access.yaml
