package io.quorate.server.metrics;

import java.util.Map;

/** What metrics mean, in a sentence. Pure. */
final class MetricHelp {
    private static final String RATIS = "ratis_";

    private static final Map<String, String> HELP = Map.ofEntries(
            Map.entry("quorate_apply_seconds", "Applying a batch of entries, the write to the store included."),
            Map.entry(
                    "quorate_batch_answer_seconds",
                    "From the making of a batch to the answers of its appends, on the replica that took them."),
            Map.entry("quorate_batch_bytes", "Bytes of a batch that was handed to consensus."),
            Map.entry("quorate_batch_records", "Records of a batch that was handed to consensus."),
            Map.entry("quorate_batcher_in_flight", "Batches on their way through consensus."),
            Map.entry("quorate_batcher_queued_bytes", "Bytes of the records that wait on the leader."),
            Map.entry("quorate_batcher_queued_records", "Records that wait on the leader."),
            Map.entry("quorate_checkpoint_age_seconds", "Since the last checkpoint, or since the shard was opened."),
            Map.entry(
                    "quorate_http_data_seconds", "Time to answer an HTTP request that reads or writes a shard's data."),
            Map.entry("quorate_http_open_requests", "HTTP requests that wait, run or stream."),
            Map.entry("quorate_http_refusals_total", "HTTP requests refused for access, size, load or unavailability."),
            Map.entry("quorate_http_requests_total", "HTTP requests that were answered."),
            Map.entry("quorate_checkpoint_seconds", "Making a checkpoint durable."),
            Map.entry(
                    "quorate_backup_age_seconds",
                    "Age of the newest complete scheduled backup; 0 unless this node runs a schedule."),
            Map.entry(
                    "quorate_backup_damaged",
                    "1 if this node runs a backup schedule with a backup that cannot be restored."),
            Map.entry("quorate_backup_failing", "1 if this node runs a backup schedule whose place fails."),
            Map.entry("quorate_backup_kept_age_seconds", "Age of a backup of the schedule that this node runs."),
            Map.entry(
                    "quorate_backup_unscheduled",
                    "1 if this node leads a restored cluster that lacks its backup schedule."),
            Map.entry(
                    "quorate_backup_verified_age_seconds",
                    "Time since a backup of the schedule was last read back intact."),
            Map.entry("quorate_backup_overdue", "1 if this node runs a backup schedule that is overdue."),
            Map.entry(
                    "quorate_replicas_differing", "Replicas on this node that were found to differ from their peers."),
            Map.entry("quorate_disk_size_bytes", "Size of the data directory's file system."),
            Map.entry(
                    "quorate_disk_free_bytes",
                    "Space that the node can still use on the data directory's file system."),
            Map.entry(
                    "quorate_heap_retained_ratio",
                    "Share of the heap for old objects that its last collection left in use."),
            Map.entry("quorate_disk_reserve_bytes", "With less free space, the node rejects appends."),
            Map.entry(
                    "quorate_transfers_sending",
                    "Checkpoints that the node is sending, apart from that of the metadata."),
            Map.entry(
                    "quorate_transfers_receiving",
                    "Checkpoints that the node is fetching, apart from that of the metadata."),
            Map.entry("quorate_transfers_waiting", "Checkpoints that the node will fetch when others have ended."),
            Map.entry(
                    "quorate_transfers_remaining_bytes",
                    "What is still to come of the checkpoints that the node is fetching."),
            Map.entry("quorate_transfers_sent_bytes_total", "Bytes of checkpoints that the node has sent."),
            Map.entry("quorate_transfers_received_bytes_total", "Bytes of checkpoints that the node has fetched."),
            Map.entry("quorate_disk_fsync_seconds", "Duration of the health monitor's latest successful fsync."),
            Map.entry(
                    "quorate_failover_active",
                    "1 if this node plans failover, and failover is enabled and not paused."),
            Map.entry("quorate_failover_running_actions", "Changes that this node's planner is making."),
            Map.entry("quorate_failover_holds", "Shards and nodes on which the planner does not act, by cause."),
            Map.entry("quorate_failover_actions_total", "Changes that this node's planner has completed, by kind."),
            Map.entry("quorate_failover_failures_total", "Failed attempts of this node's planner, by kind."),
            Map.entry("quorate_gossip_log_bytes", "Size of a gossip replica's log."),
            Map.entry("quorate_gossip_awaited_replicas", "Removed replicas whose writes may be outstanding."),
            Map.entry("quorate_gossip_unshipped_entries", "Writes taken here that no other replica has confirmed."),
            Map.entry("quorate_gossip_unstable_entries", "Writes that not all replicas are known to have applied."),
            Map.entry("quorate_gossip_silence_seconds", "Longest time since another replica was heard from."),
            Map.entry("quorate_health_offline_shards", "Shards whose replicas are all on failed nodes."),
            Map.entry(
                    "quorate_health_nodes",
                    "Nodes in each state (unknown, healthy, degraded, failed), as this node sees them."),
            Map.entry("quorate_health_replicas", "Replicas on those nodes in each state."),
            Map.entry("quorate_health_node_causes", "Nodes that are not healthy, by cause."),
            Map.entry("quorate_health_replica_causes", "Replicas that are not healthy, by cause."),
            Map.entry("quorate_health_reaches_majority", "1 if a majority answers this node."),
            Map.entry("quorate_health_trusts_timers", "0 for a few seconds after this node has started or was paused."),
            Map.entry("quorate_health_node_changes_total", "Times that this node has seen a node enter each state."),
            Map.entry("quorate_members", "Members in each state (alive, suspect, dead, left), as this node sees them."),
            Map.entry(
                    "quorate_members_local_health",
                    "0 to 8; above 0, this node misses answers and probes more slowly."),
            Map.entry("quorate_members_coordinator", "1 if this node is the unfenced coordinator."),
            Map.entry("quorate_members_sent_total", "Membership messages sent."),
            Map.entry("quorate_members_received_total", "Membership messages received."),
            Map.entry("quorate_members_failed_probes_total", "Probes by this node that got no answer."),
            Map.entry("quorate_members_refutations_total", "Claims about this node that it refuted."),
            Map.entry("quorate_members_dropped_total", "Membership messages dropped, by reason."),
            Map.entry("quorate_read_probe_seconds", "A round that confirms the leader for linearizable reads."),
            Map.entry("quorate_rejects_total", "Appends that were rejected, by reason."),
            Map.entry(
                    "quorate_tls_expiry_seconds",
                    "Until the certificate in use, or its CA, expires; negative afterwards."),
            Map.entry("quorate_log_dropped_lines_total", "Lines that the daemon's log did not take."),
            Map.entry("quorate_audit_dropped_records_total", "Audit records that the daemon's log did not take."),
            Map.entry("quorate_sessions", "Writer sessions that are open."),
            Map.entry("quorate_idempotency_bytes", "Size of the idempotency keys and their small results."),
            Map.entry("quorate_idempotency_lifetime_seconds", "How long the shard keeps an idempotency key."),
            Map.entry("quorate_store_level0_tables", "Tables that were flushed and not yet compacted."),
            Map.entry("quorate_store_compaction_pending_bytes", "What the compactions of the store must rewrite."),
            Map.entry("quorate_store_stall_seconds_total", "Time that writes have waited for flushes and compactions."),
            Map.entry(
                    "quorate_handler_failures_total", "Commands that were refused for an exception of their handler."),
            Map.entry("quorate_request_calls_total", "Calls of a request's handler."),
            Map.entry("quorate_request_refusals_total", "Calls that a request's handler has refused, by code."),
            Map.entry("quorate_request_handler_seconds_total", "Time spent in a request's handler."),
            Map.entry("quorate_request_latency_seconds", "Time from a request's arrival to its answer."),
            Map.entry("quorate_timers", "Timers that are pending."),
            Map.entry("quorate_slots", "Replication slots of the shard."),
            Map.entry(
                    "quorate_slots_invalidated",
                    "Replication slots that were invalidated, and no longer retain any log."),
            Map.entry("quorate_slot_lag_entries", "Entries that the slowest replication slot has not confirmed."),
            Map.entry("quorate_slot_fsync_seconds", "fsyncs of the committed log that is kept for replication slots."),
            Map.entry("quorate_slot_held_bytes", "The most log that one replication slot retains on this node."),
            Map.entry(
                    "quorate_standby_answer_seconds",
                    "Until a standby had what it was sent on the disks of a majority."),
            Map.entry("quorate_arbiter_fenced", "1 while this replica of a shard with an arbiter holds no lease."),
            Map.entry(
                    "quorate_arbiter_problems", "Number of problems that stand in the way of an automatic promotion."),
            Map.entry("quorate_standby_lag_entries", "Entries that the standby lacks, on the leader."),
            Map.entry("quorate_standby_lag_bytes", "Bytes of log that the standby lacks, roughly."),
            Map.entry("quorate_standby_lag_seconds", "Since the standby had everything, or since this leader sends."),
            Map.entry("quorate_standby_sent_bytes_total", "Sent to the standby by this leader."),
            Map.entry("quorate_standby_failures_total", "Failed attempts of this leader to send to the standby."),
            Map.entry("quorate_standby_problems", "1 while nothing can be sent to the standby."),
            Map.entry("quorate_archive_lag_entries", "Entries that the archive lacks, on the leader."),
            Map.entry("quorate_archive_lag_bytes", "Bytes of log that the archive lacks, roughly."),
            Map.entry("quorate_archive_age_seconds", "Since the archive had everything, or since this leader sends."),
            Map.entry("quorate_archive_sent_bytes_total", "Sent to the archive by this leader."),
            Map.entry("quorate_archive_failures_total", "Failed attempts of this leader to send to the archive."),
            Map.entry("quorate_archive_problems", "1 while nothing can be sent to the archive."),
            Map.entry(
                    "quorate_standby_promotions_total",
                    "Times that this standby took the place of its primary, by command or by itself, on its leader then."),
            Map.entry("quorate_standby_staleness_seconds", "Age of what a standby has, at most, on its leader."),
            Map.entry("quorate_stripe_objects", "Striped files of the shard."),
            Map.entry("quorate_stripe_object_bytes", "Length of the shard's striped files, without parity."),
            Map.entry(
                    "quorate_stripe_missing_seats", "Nodes' parts of striped files that are not there, on the leader."),
            Map.entry("quorate_stripe_problems", "Striped files that cannot be rebuilt now, on the leader."),
            Map.entry("quorate_stripe_rebuilt_bytes_total", "Chunks that this leader rebuilt by itself."),
            Map.entry("quorate_stripe_scrubbed_chunks_total", "Chunks that this leader had verified."),
            Map.entry("quorate_stripe_damages_total", "Damaged chunks that this leader found."),
            Map.entry("ratis_leader_election_election_total", "Elections of this peer that ended."),
            Map.entry("ratis_leader_election_election_time_seconds", "How long elections of this peer took."),
            Map.entry("ratis_leader_election_last_leader_elapsed_seconds", "Since a leader was last heard of."),
            Map.entry("ratis_leader_election_last_leader_election_elapsed_seconds", "Since the last election ended."),
            Map.entry("ratis_leader_election_timeout_total", "Elections that ended without a decision in time."),
            Map.entry("ratis_leader_election_transfer_leadership_total", "Transfers of leadership."),
            Map.entry("ratis_log_appender_match_index", "Last consensus index that the follower is known to have."),
            Map.entry("ratis_log_appender_next_index", "Consensus index that the follower is sent next."),
            Map.entry("ratis_log_appender_rpc_response_elapsed_seconds", "Since the follower last answered."),
            Map.entry(
                    "ratis_log_worker_append_entry_latency_seconds",
                    "From the appending of an entry to its write, flush included."),
            Map.entry("ratis_log_worker_flush_time_seconds", "Flushes of the consensus log."),
            Map.entry("ratis_log_worker_sync_time_seconds", "fsyncs of the consensus log."),
            Map.entry("ratis_server_last_heartbeat_elapsed_seconds", "Since the follower last took a heartbeat."),
            Map.entry("ratis_server_peer_commit_index", "Consensus index that the peer is known to have committed."),
            Map.entry("ratis_state_machine_applied_index", "Consensus index that was applied here."));

    private MetricHelp() {}

    /** @param name of a sample, for example {@code quorate_rejects_total} */
    static String of(String name) {
        String help = HELP.get(name);
        if (help != null) {
            return help;
        }
        return name.startsWith(RATIS)
                ? "Apache Ratis: " + name.substring(RATIS.length()).replace('_', ' ') + "."
                : "Measured by this node: " + name.replace('_', ' ') + ".";
    }
}
