nodes: {n1: rack-a, n2: rack-b, n3: rack-c}
shards:
  orders: {voters: [n1, n2], witnesses: [n3]}
