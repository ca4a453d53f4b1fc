nodes: {n7: south}
shards:
  arbiter: {voters: [n7]}
