nodes: {n4: west/rack-a, n5: west/rack-b, n6: west/rack-c}
shards:
  orders: {voters: [n4, n5, n6], standby: true}
