nodes: {n1: east/rack-a, n2: east/rack-b, n3: east/rack-c}
shards:
  orders: {voters: [n1, n2, n3]}
