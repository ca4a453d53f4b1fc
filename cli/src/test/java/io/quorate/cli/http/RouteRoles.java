package io.quorate.cli.http;

/** The role that each route needs, which {@link HttpAccessTest} checks. */
final class RouteRoles {
    static final String TABLE = """
            anyone GET /health
            anyone GET /ready
            anyone GET /serving
            anyone GET /
            anyone GET /ui
            anyone GET /ui/
            anyone GET /ui/{file}
            anyone GET /api/v1/openapi.json
            reader GET /metrics
            reader GET /api/v1/replication/topology
            reader GET /api/v1/replication/health
            reader GET /api/v1/shards
            reader GET /api/v1/shards/{shard}
            reader GET /api/v1/shards/{shard}/slots
            reader GET /api/v1/shards/{shard}/changes
            reader GET /api/v1/shards/{shard}/keys
            reader GET /api/v1/shards/{shard}/keys/{key}
            reader GET /api/v1/planner
            reader GET /api/v1/losses
            reader GET /api/v1/operations
            reader GET /api/v1/operations/{operation}
            operator POST /api/v1/operations/{operation}/abort
            operator GET /api/v1/shards/{shard}/rejoin
            operator POST /api/v1/shards/{shard}/rejoin
            operator POST /api/v1/nodes/{node}/replace
            operator POST /api/v1/nodes/{node}/drain
            operator POST /api/v1/repair
            operator POST /api/v1/rebalance
            operator POST /api/v1/shards/{shard}/split
            operator POST /api/v1/shards/{shard}/upgrade
            operator POST /api/v1/shards/{shard}/switchover
            reader GET /api/v1/backups/schedule
            operator PUT /api/v1/backups/schedule
            operator DELETE /api/v1/backups/schedule
            operator GET /api/v1/backups
            operator POST /api/v1/backups
            operator POST /api/v1/backups/restore
            operator DELETE /api/v1/backups
            reader GET /api/v1/planner/plan
            reader GET /api/v1/planner/history
            reader POST /api/v1/shards/{shard}/query
            reader POST /api/v1/shards/{shard}/queries/{request}
            reader GET /api/v1/shards/{shard}/watches/{query}
            reader POST /api/v1/shards/{shard}/watches/{query}
            reader GET /api/v1/shards/{shard}/openapi.json
            writer POST /api/v1/shards/{shard}/commands/{request}
            writer POST /api/v1/shards/{shard}/outboxes/{outbox}/receive
            writer POST /api/v1/shards/{shard}/outboxes/{outbox}/acknowledge
            writer POST /api/v1/shards/{shard}/outboxes/{outbox}/fail
            writer POST /api/v1/shards/{shard}/outboxes/{outbox}/release
            writer POST /api/v1/shards/{shard}/outboxes/{outbox}/extend
            writer POST /api/v1/shards/{shard}/outboxes/{outbox}/resend-rows
            reader GET /api/v1/shards/{shard}/items
            reader GET /api/v1/shards/{shard}/items/{key}
            writer POST /api/v1/shards/{shard}/items/{key}
            writer POST /api/v1/shards/{shard}/entries
            writer POST /api/v1/shards/{shard}/transactions
            writer PUT /api/v1/shards/{shard}/keys/{key}
            writer DELETE /api/v1/shards/{shard}/keys/{key}
            operator POST /api/v1/wal/apply
            operator POST /api/v1/replication/failover
            operator POST /api/v1/replication/promote
            operator POST /api/v1/replication/demote
            operator POST /api/v1/replication/replicas
            operator DELETE /api/v1/replication/replicas
            operator POST /api/v1/shards
            operator DELETE /api/v1/shards/{shard}
            operator POST /api/v1/shards/{shard}/slots
            writer PATCH /api/v1/shards/{shard}/slots/{slot}
            operator DELETE /api/v1/shards/{shard}/slots/{slot}
            operator DELETE /api/v1/losses/{loss}
            operator PATCH /api/v1/planner
            operator PUT /api/v1/planner/maintenance/{node}
            operator DELETE /api/v1/planner/maintenance/{node}
            operator PUT /api/v1/planner/spares/{node}
            operator DELETE /api/v1/planner/spares/{node}
            """;

    private RouteRoles() {}
}
