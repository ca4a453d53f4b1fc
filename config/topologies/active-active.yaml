nodes: {n1: rack-a, n2: rack-b, n3: rack-c, n4: rack-d, n5: rack-e}
shards:
  orders-1: {voters: 5}
  orders-2: {voters: 5}
  orders-3: {voters: 5}
  orders-4: {voters: 5}
  orders-5: {voters: 5}
routes:
  orders: {hash: [orders-1, orders-2, orders-3, orders-4, orders-5]}
