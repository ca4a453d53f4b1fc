# /etc/quorate/access.yaml: the roles of certificates, by common name. Keep it the same on all nodes; they reload it by themselves.
certificates:
  node: [n1, n2, n3]
  operator: [operator]
# 'quorate certs token' prints the lines of this list.
tokens:
