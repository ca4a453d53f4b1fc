# A node that loads this project's jar: quorate node --config node.yaml
node: n1
listen: 127.0.0.1:7001
http: 127.0.0.1:7101
dataDirectory: data/n1
applications: [target/inventory.jar]
