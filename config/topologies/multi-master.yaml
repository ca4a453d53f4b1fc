nodes: {n1: east, n2: west, n3: south}
shards:
  carts: {consensus: gossip, conflicts: siblings, voters: [n1, n2, n3]}
