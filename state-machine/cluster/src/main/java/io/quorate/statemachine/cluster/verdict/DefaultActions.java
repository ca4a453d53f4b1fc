package io.quorate.statemachine.cluster.verdict;

import static io.quorate.statemachine.cluster.status.NextAction.INSPECT;
import static io.quorate.statemachine.cluster.status.NextAction.WAIT;
import static io.quorate.statemachine.cluster.status.NextAction.giveUp;
import static io.quorate.statemachine.cluster.status.NextAction.inspect;
import static io.quorate.statemachine.cluster.status.NextAction.run;
import static io.quorate.statemachine.cluster.status.NextAction.start;

import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The usual steps of each code. A finding fills in the placeholders that it knows, and names its own steps
 * where its case needs others.
 */
final class DefaultActions {
    private static final NextAction RECOVER = giveUp("recover", "--lost", "{lost}")
            .explained("If a majority is permanently lost, continue with the survivors.");
    private static final NextAction WAIT_FOR_NODES =
            WAIT.explained("Start those of its nodes that are down, and wait.");
    private static final NextAction READ_LOG = inspect("Read the node's log, and check its disk and network.");
    private static final NextAction NEW_PLACE = run("backup", "schedule", "{place}");
    private static final String ABORT = "--abort";

    private DefaultActions() {}

    /** Returns the steps for a cluster in which every call timed out. */
    static List<NextAction> ofTimeouts() {
        return List.of(
                WAIT,
                inspect(
                        "Ask again with a longer --timeout. Check the addresses and the network, and whether the nodes are paused or short of CPU."));
    }

    /** Returns the steps for whatever only waits for nodes that are overloaded or starting. */
    static List<NextAction> ofSlowNodes() {
        return List.of(
                WAIT.explained("Wait while more shards come to serve. A restart would only repeat the work."),
                inspect("If that stalls, give the nodes more CPU or less load, and read their logs."));
    }

    /** Returns the steps for a node whose calls time out, which they also do if its machine is gone. */
    static List<NextAction> ofLateNode() {
        List<NextAction> steps = new ArrayList<>(ofSlowNodes());
        steps.add(inspect("If the node still does not answer, check whether its machine runs and can be reached."));
        return steps;
    }

    /** Returns the steps for a shard whose majority works, but still follows a leader that does not answer the caller. */
    static List<NextAction> ofSilentLeader() {
        return List.of(
                WAIT.explained("Wait until the leader answers, or the other voters have replaced it."),
                inspect("If they keep following it, check the network between here and the leader's node."));
    }

    /** Returns the steps for a shard whose replicas are all there, but wait for a call that has not returned. */
    static List<NextAction> ofBlockedShard() {
        return List.of(
                WAIT.explained("Wait, because a large entry may take this long. A restart would only repeat it."),
                inspect("If it does not end, repair the code or the device that thread_blocked names."));
    }

    /** Returns the steps for a node that is known only by its address. It cannot be replaced, which takes a name. */
    static List<NextAction> ofUnnamedNode(Code code, String address) {
        return code == Code.NODE_DOWN
                ? List.of(start(address))
                : List.of(inspect("Check the address, and restart that node on its own data directory."));
    }

    /**
     * Follows the command that repeats a split or a switchover with its abort, unless the steps have that already. A repetition
     * may lack an option of the first command. The abort of a switchover may leave the arbiter behind, so a person decides on that.
     */
    static List<NextAction> endingWithAbort(List<NextAction> steps) {
        List<String> repeat = steps.get(steps.size() - 1).command();
        if (repeat.isEmpty() || steps.stream().anyMatch(step -> step.command().contains(ABORT))) {
            return steps;
        }
        List<NextAction> all = new ArrayList<>(steps);
        if (repeat.get(0).equals("standby")) {
            all.add(inspect("If the first command had more options, repeat it with those. An abort may leave the shard"
                    + " without its arbiter."));
        }
        all.add(run(Stream.concat(repeat.stream(), Stream.of(ABORT)).toArray(String[]::new))
                .explained("If it cannot finish, undo it."));
        return all;
    }

    /** A recovery declares whole nodes lost, which also takes their other shards, so a rebuild of this one comes first. */
    static List<NextAction> ofDamagedShard(String shard) {
        return List.of(WAIT, run("repair"), rebuild(shard), RECOVER);
    }

    /**
     * Neither a repair nor a recovery helps a shard whose replicas halt at one entry, because each would apply it again.
     * A skip needs the consent of the members that report no replica, unless it declares them lost.
     */
    static List<NextAction> ofHaltedShard(ShardCondition halted, Lsn entry) {
        String shard = halted.name();
        String lsn = String.valueOf(entry.value());
        if (halted.replicas().stream()
                .anyMatch(replica ->
                        replica.haltedAt().isPresent() && replica.standby().orElse(false))) {
            return List.of(
                    inspect(
                            "Its primary has applied the entry. Give these nodes the same build, memory and disk space, and restart them."),
                    giveUp("shards", "skip", shard, "--lsn", lsn, "--primary-lost")
                            .explained("Only if its primary is permanently lost, give up that write."));
        }
        List<String> absent = halted.members().stream()
                .filter(member -> member.replica().isEmpty())
                .map(ShardCondition.Member::node)
                .toList();
        List<NextAction> steps = new ArrayList<>(List.of(
                inspect(
                        "Fix the application, or the lack of memory or disk space, and restart the nodes. They try the entry again."),
                giveUp("shards", "skip", shard, "--lsn", lsn)
                        .explained("If no fix is possible, skip the entry. This cannot be undone.")));
        if (!absent.isEmpty()) {
            steps.add(0, WAIT_FOR_NODES);
            steps.add(giveUp("shards", "skip", shard, "--lsn", lsn, "--without", String.join(",", absent))
                    .explained("If the other members are permanently lost, skip it without them."));
        }
        return steps;
    }

    private static List<NextAction> upgradeForKeys(String shard, String meanwhile) {
        return List.of(
                run("shards", "upgrade", "meta").explained("Run it once all nodes have feature level 14."),
                run("shards", "upgrade", shard).explained("From level 14, only the disk limits idempotency keys."),
                inspect(meanwhile));
    }

    private static NextAction rebuild(String shard) {
        return giveUp("salvage", "rebuild", shard)
                .explained("If too few replicas are intact for a repair, combine their intact entries.");
    }

    @SuppressWarnings("checkstyle:MethodLength") // One switch lets the compiler demand steps for every code.
    static List<NextAction> of(Code code, String node, String shard) {
        return switch (code) {
            case NO_CLUSTER -> List.of(run("init").explained("If the nodes are new, form a cluster."));
            case SHARDS_RECOVERING -> ofSlowNodes();
            case NODE_STARTING -> List.of(WAIT, inspect("If it opens no further replicas, read its log."));
            case NODE_OVERLOADED -> List.of(WAIT, inspect("Give the node more CPU, or fewer shards."));
            case METADATA_UNAVAILABLE ->
                List.of(
                        WAIT.explained("Check the addresses, start a majority of the voters of meta, and wait."),
                        RECOVER);
            case SHARD_DOWN -> List.of(WAIT_FOR_NODES, run("repair"), RECOVER);
            case PRIMARY_FENCED ->
                List.of(
                        WAIT,
                        inspect("Let it reach its arbiter or its standby.", "standby", "arbiter", "status", shard));
            case POSSIBLE_LOSS ->
                List.of(giveUp("losses", "acknowledge", "{id}")
                        .explained("Restore what is missing, and then accept the loss."));
            case STRIPES_LOST ->
                List.of(giveUp("raid", "delete", shard, "{name}")
                        .explained("Unless you can bring back a disk with its chunks, delete the file."));
            case DISK_FULL ->
                List.of(
                        WAIT.explained("Wait while the node releases deleted rows, old checkpoints, log and journals."),
                        inspect("If the disk stays full, enlarge it, or free the space that disk_full lists."));
            case NODE_DOWN ->
                List.of(
                        start(node),
                        run("nodes", "replace", node, "{address}").explained("If it is permanently lost, replace it."));
            case NODE_NOT_SERVING ->
                List.of(
                        run("repair")
                                .explained(
                                        "If the node's own data directory exists, restart it on that. Otherwise refill it."),
                        run("nodes", "replace", node, "{address}"));
            case NODE_MOVED -> List.of(WAIT, inspect("List the new address in 'seeds', and upgrade older nodes."));
            case ACCESS_FILE_REJECTED -> List.of(inspect("Correct the file. The node's log names each mistake."));
            case LOG_STALLED -> List.of(inspect("Repair what reads the node's log, or the disk of its log file."));
            case AUDIT_RECORDS_LOST -> List.of(inspect("Repair the node's log, note the gap, and restart the node."));
            case TWO_SIDES ->
                List.of(
                        WAIT,
                        inspect(
                                "Let the nodes reach each other, or stop the outdated side and keep its data directories."));
            case STALE_STATE -> List.of(WAIT, inspect("Follow the message, and keep the node's data directory."));
            case REPLICA_DAMAGED ->
                List.of(run("repair", shard), rebuild(shard), inspect("Check the node's disk, and read its log."));
            // The command refuses to finish a wiped node's refill for one shard only.
            case REPLICA_MISSING -> List.of(WAIT, run("repair", "--node", node), READ_LOG);
            case REPLICA_DIVERGED ->
                List.of(
                        WAIT,
                        run("repair", "--node", node),
                        inspect("Find the replica that differs, and rebuild that one.", "verify", shard));
            case OUTCOMES_UNRECORDED ->
                List.of(inspect("Free disk space, or make the file writable. The node tries again by itself."));
            case OUTCOME_DIFFERS ->
                List.of(
                        inspect(
                                "Restart the node with the build that answered those entries, and deploy the change as a new version."),
                        run("shards", "reconcile", shard)
                                .explained("If another member works, give this one its build, and take its state."),
                        giveUp("shards", "reconcile", shard, "--accept")
                                .explained("If neither is possible, go on with this build's outcomes."));
            case REPLICA_SET_ASIDE ->
                List.of(
                        run("salvage", "read", "{id}", "--save", "{file}").explained("Save its writes."),
                        run("salvage", "read", "{id}", "--save", "{file}", "--data-directory", "{directory}")
                                .explained("If that fails, read them on the node's machine."),
                        giveUp("salvage", "discard", "{id}")
                                .explained("Write again what the shard lacks, and then delete the replica."));
            case REPLICA_UNOPENED -> List.of(inspect("Remove the cause on that node."));
            case REPLICA_PROBLEM, REPLICA_SUSPECT, NODE_SUSPECT -> List.of(WAIT, READ_LOG);
            case REPLICA_BEHIND -> List.of(WAIT.explained("Let it catch up before you stop another node."));
            case VOTERS_MISSING ->
                List.of(
                        WAIT,
                        run("repair"),
                        run("peers", "add", shard, "{address}").explained("Add a voter on another node."));
            case STRIPES_DEGRADED -> ofDegradedStripes(shard);
            case CHECKPOINT_FAILING ->
                List.of(
                        run("snapshot", "take", shard).explained("Remove the cause, and then take a checkpoint."),
                        inspect("Read the node's log, and check its disk."));
            case IDEMPOTENCY_KEYS_FULL -> upgradeForKeys(shard, "Until then, send fewer keys.");
            case SESSIONS_FULL ->
                List.of(
                        WAIT,
                        inspect("Share one client in each program, and close the ordered writers that are done."));
            case CONNECTIONS_FULL ->
                List.of(
                        WAIT,
                        inspect(
                                "Share one client in each program, and close the clients and streams that are unused."));
            case MERGE_FAILING ->
                List.of(inspect("Repair the function, or resolve the keys in conflict.", "conflicts", "list", shard));
            case STORE_STALLED ->
                List.of(
                        WAIT,
                        inspect(
                                "Raise 'backgroundThreads' if the node has idle processors. Otherwise write less, or use a faster disk."));
            case THREAD_BLOCKED ->
                List.of(WAIT, inspect("Repair the code or the device that the message names, or restart the node."));
            case LOG_RETAINED ->
                List.of(WAIT, inspect("Bring back or remove the reader or voter that the message names."));
            case STANDBY_STOPPED ->
                List.of(WAIT, inspect("Find out why the standby receives nothing.", "standby", "list", shard));
            case ARCHIVE_STOPPED ->
                List.of(WAIT, inspect("Repair the archive's storage or slot, or start it again at the primary."));
            case BACKUP_FAILING ->
                List.of(WAIT, inspect("Repair the place."), NEW_PLACE.explained("If you cannot, move the schedule."));
            case BACKUP_DAMAGED ->
                List.of(
                        WAIT,
                        inspect(
                                "Check the storage. From a backup that may be a last copy, save the intact shards with 'quorate backup restore --only'."),
                        giveUp("backup", "delete", "{place}", "--number", "{numbers}", "--by-cluster")
                                .explained("Delete the damaged backups that are not a last copy."));
            case BACKUP_UNSCHEDULED ->
                List.of(
                        NEW_PLACE.explained("Schedule backups to a new place."),
                        run("backup", "schedule", "--remove").explained("If this cluster needs no backups, say so."));
            case BACKUP_OVERDUE ->
                List.of(WAIT, inspect("Remove the cause that the schedule shows.", "backup", "schedule"));
            case BACKUP_PENDING ->
                List.of(
                        WAIT.explained("Wait for the first backup."),
                        NEW_PLACE.explained("If it was incomplete, remove the cause and start the next one."));
            case ARBITER_PROBLEM ->
                List.of(
                        WAIT,
                        run("standby", "arbiter", "set", shard, "{address}", "--server", "{primary}"),
                        inspect("Remove the cause.", "standby", "arbiter", "status", shard),
                        run("standby", "arbiter", "remove", shard)
                                .explained("If you cannot, do without automatic promotion."));
            case TIMELINES_LOW -> List.of(inspect("Copy the shard's data to a new shard."));
            case RESTORE_FENCED ->
                List.of(
                        WAIT,
                        giveUp("standby", "promote", shard)
                                .explained(
                                        "If the other side takes writes, remove this shard instead. If that side is gone, or is"
                                                + " to be replaced, promote this one."));
            case INIT_UNFINISHED ->
                List.of(
                        WAIT,
                        run("init", "--voters", "{voters}", "--server", "{nodes}")
                                .explained("If the command has ended, repeat it."));
            case HANDOVER_UNFINISHED ->
                List.of(WAIT, inspect("Repeat the split or the switchover, or add --abort to it."));
            case RESTORE_UNFINISHED ->
                List.of(
                        WAIT.explained("Wait while the restore runs."),
                        run("restore", shard, "--archive", "{source}", "--resume")
                                .explained("If it has stopped, repeat it."),
                        run("restore", shard, "--abort").explained("If it cannot finish, abort it."));
            case RESTORE_ABORTED ->
                List.of(
                        giveUp("standby", "promote", shard)
                                .explained(
                                        "If you do not need the shard, or another side takes its writes, remove it instead. Otherwise promote it."),
                        run("restore", shard, "--acknowledge").explained("If it is to stay a standby, say so."));
            case RESTORE_INCOMPLETE ->
                List.of(run("restore", shard, "--acknowledge")
                        .explained("Set up again what you need, and then accept the rest."));
            case REJOIN_UNFINISHED -> List.of(WAIT, run("standby", "rejoin", shard, "--save", "{file}"));
            case OPERATION_RUNNING ->
                List.of(
                        WAIT,
                        inspect("Look at its progress.", "operations", "show", "{id}"),
                        run("operations", "abort", "{id}").explained("If it cannot finish, abort it."));
            case MIGRATION_WAITING ->
                List.of(
                        run("shards", "upgrade", "meta")
                                .explained("If the cluster need not go back to an earlier release, raise its level."),
                        run("shards", "upgrade", shard));
            case MIGRATION_STOPPED ->
                List.of(run("shards", "upgrade", shard)
                        .explained("Deploy a build that migrates at a higher apply version, and raise the version."));
            case MIGRATION_RUNNING ->
                List.of(WAIT, inspect("If it does not end, check that the shard takes writes and has disk space."));
            case KEYS_UNCLAIMED ->
                List.of(
                        run("shards", "upgrade", "meta")
                                .explained("If the cluster need not go back to an earlier release, raise its level."),
                        run("shards", "upgrade", shard),
                        run("shards", "claim", shard).explained("Give it its keys, which deletes nothing."));
            case INDEX_UNREADY ->
                List.of(inspect("List the duplicates, and change or delete their rows.", "tables", "list", shard));
            case MESSAGES_PENDING ->
                List.of(
                        WAIT.explained(
                                "They are delivered once the cause is removed. Those of a loop end as refused messages."),
                        inspect(
                                "If only some shards of the route have moved to another cluster, switch over the others too."));
            case EVENTS_SET_ASIDE ->
                List.of(inspect(
                        "List them with their reasons. Then add --resend once the cause is removed, or --discard.",
                        "tables",
                        "outbox",
                        shard,
                        "{outbox}"));
            case OUTBOX_FILLING ->
                List.of(
                        inspect("Start a consumer for the outbox or, if one runs, read its log or start more."),
                        inspect(
                                "Set-aside events count too. Send them again or discard them.",
                                "tables",
                                "outbox",
                                shard,
                                "{outbox}"),
                        inspect("If the outbox needs more room, upgrade to a version with a larger limitOutbox."),
                        inspect(
                                "If it captures a table, 'quorate tables outbox --reset' empties it, and its consumer then copies the table again."));
            case MESSAGES_REFUSED ->
                List.of(inspect(
                        "List them, and then send them again or discard them. Their senders are refused while 100,000 or 64 MiB of one kind are kept.",
                        "tables",
                        "refused",
                        shard));
            case HANDLER_FAILING ->
                List.of(
                        WAIT.explained(
                                "If one caller's bad input is the cause, it ends with the next call that succeeds, or a minute after the last failure."),
                        inspect(
                                "Read the exception in the node's log, and deploy a build that corrects it. To correct a command, raise the version."));
            case ROW_INCOMPATIBLE ->
                List.of(
                        inspect("If the row cannot be read or computed, correct the build before any upgrade."),
                        inspect(
                                "If a constructor has a new rule, upgrade to a version with backfill(TABLE, row -> row)."),
                        inspect("If the row remains, change it with a command in a build without that rule."));
            case EVENTS_PENDING -> List.of(inspect("Start a relay for the outbox, or read its log if one runs."));
            case SHARD_CREATING ->
                List.of(
                        WAIT_FOR_NODES,
                        giveUp("shards", "remove", shard).explained("If it cannot be created, remove it."));
            case SHARD_AT_RISK -> List.of(WAIT.explained("Stop no other node until its replicas are repaired."));
            case METADATA_VOTERS_FEW ->
                List.of(inspect("Add voters with 'quorate peers add meta HOST:PORT' until it has "
                        + MetadataRedundancy.ENOUGH + "."));
            case NO_ROOM_FOR_COPY ->
                List.of(
                        inspect("Free space, or enlarge the disk."),
                        run("peers", "add", shard, "{address}", "--role", "{role}")
                                .explained("If you cannot, move the replica to another node."),
                        run("peers", "remove", shard, node));
            case BACKUP_RETAINED ->
                List.of(inspect(
                        "Restore what you need from those backups, and then delete them. If the place refuses deletions,"
                                + " allow them."));
            case IDEMPOTENCY_KEYS_EVICTED ->
                upgradeForKeys(shard, "Until then, retry sooner than that, or send fewer keys.");
            case TIME_AHEAD -> List.of(inspect("Correct the nodes' clocks. The shard's time never goes back."));
            case STANDBY_IDLE -> List.of(inspect("Attach it to the new primary, or promote or remove it."));
            case DETACHMENT_UNCONFIRMED ->
                List.of(WAIT, inspect("Let the two clusters reach each other, or keep the standby off."));
            case SLOT_INVALIDATED ->
                List.of(run("slots", "drop", shard, "{slot}")
                        .explained("Drop the slot, and then start its reader from a copy of the state."));
            case SLOT_UNREAD ->
                List.of(
                        inspect("Start the slot's mirror or reader, unless it runs only from time to time."),
                        giveUp("slots", "drop", shard, "{slot}").explained("If it has ended, drop the slot."));
            case SLOTS_FULL -> List.of(inspect("Drop the slots that no reader uses.", "slots", "list", shard));
            case COMPARISON_SUSPENDED ->
                List.of(inspect(
                        "Give the state a read view, or compare the replicas at a quiet time.", "verify", shard));
            case OBSERVER_UNLISTED ->
                List.of(
                        WAIT,
                        inspect("To keep the observer, repeat its addition."),
                        run("peers", "remove", shard, node).explained("Otherwise remove it."));
            case UNKNOWN -> List.of(INSPECT);
        };
    }

    private static List<NextAction> ofDegradedStripes(String shard) {
        NextAction move = run("raid", "rebuild", shard, "--without", "{nodes}");
        return List.of(
                WAIT.explained("Start the nodes that are down, and wait."),
                run("repair", shard),
                move.explained("Move the chunks to other nodes."),
                run("nodes", "add", "{address}").explained("If there are too few nodes, add one."),
                move);
    }
}
