package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.StatusRequest;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Ordering;
import io.quorate.wal.log.VersionSupport;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reports the unfinished migrations of the shards that a node leads. */
public final class MigrationFindings {
    private static final List<String> CODES = Stream.of(
                    Code.MIGRATION_RUNNING, Code.MIGRATION_WAITING, Code.MIGRATION_STOPPED)
            .map(Code::toString)
            .toList();

    private MigrationFindings() {}

    /** Passes on what a shard's leader reports after a raise. The raise is done, so a leader that does not answer is no failure. Blocking. */
    public static void report(ClusterCalls calls, ShardId shard, Consumer<String> progress) {
        try {
            String leader = calls.locateLeader(shard, List.of()).address();
            calls.call(leader, StatusRequest.STATUS, StatusRequest.ALL).findings().stream()
                    .filter(finding -> finding.shard().equals(shard.value()) && CODES.contains(finding.code()))
                    .forEach(finding -> progress.accept(finding.message() + "; see 'quorate status'"));
        } catch (AdminException e) {
            progress.accept("'quorate status' shows whether shard " + shard + " migrates its data: " + e.getMessage());
        }
    }

    static List<ClusterFinding> of(LocalNode node) {
        return node.host().stream()
                .flatMap(host -> host.all().stream())
                .filter(replica -> replica.ordering() == Ordering.TOTAL)
                .flatMap(replica -> replica
                        .hostedApplication()
                        .migration()
                        .filter(stage -> stage != MigrationStage.DONE)
                        .flatMap(stage -> of(
                                replica.descriptor().shard(),
                                replica.status().versions().applyVersion(),
                                stage))
                        .stream())
                .toList();
    }

    static Optional<ClusterFinding> of(ShardId shard, int applyVersion, MigrationStage stage) {
        Optional<String> state = switch (stage) {
            case DONE -> Optional.empty();
            case RUNNING -> Optional.of("is under way");
            case NEEDS_LEVEL ->
                Optional.of(
                        "begins only at feature level " + VersionSupport.MIGRATIONS + ", which meta must have first");
            case NEEDS_BUILD -> Optional.of("has stopped, because the leader's build does not have it");
            case SKIPPED -> Optional.of("has stopped, because one of its steps was skipped");
        };
        Code code = switch (stage) {
            case DONE, RUNNING -> Code.MIGRATION_RUNNING;
            case NEEDS_LEVEL -> Code.MIGRATION_WAITING;
            case NEEDS_BUILD, SKIPPED -> Code.MIGRATION_STOPPED;
        };
        String subject = "the migration of " + shard + " to apply version " + applyVersion + " ";
        return state.map(text -> new ClusterFinding(code, "", shard.value(), subject + text));
    }
}
