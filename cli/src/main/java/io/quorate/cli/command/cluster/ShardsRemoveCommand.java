package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.OnCluster;
import io.quorate.failover.backup.BackupScheduleAdmin;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.EndingCopies;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a shard. */
@Command(
        name = "remove",
        description = {
            "Removes a shard with all its data, on every node.",
            "",
            "There is no way back but a copy of your own. Asks first, where it runs at a terminal; elsewhere it takes --yes.",
            "",
            "Waits until every member has deleted it. One that is down does so when it comes back; one that never does is removed"
                    + " from the cluster with 'quorate nodes remove', after which the removal is done."
        },
        footer = {"  quorate shards remove orders", "  quorate shards remove orders --yes"})
final class ShardsRemoveCommand extends OnCluster implements Runnable {
    @Parameters(paramLabel = "SHARD", description = "Its name.")
    private ShardId shard;

    @Option(names = "--yes", description = "Do not ask whether all its data may be lost.")
    private boolean confirmed;

    @Option(
            names = "--force",
            description = "Remove it even if its archive lacks writes or messages may be undelivered.")
    private boolean force;

    @Override
    public void run() {
        List<String> warnings = withAdmin(admin -> {
            Optional<String> loss = shard.equals(ShardId.METADATA) ? Optional.empty() : loss(admin);
            // where it is not there, the cluster says whether it ever was
            loss.filter(text -> !confirmed).ifPresent(text -> confirm(admin, text));
            List<String> lacking = new ArrayList<>();
            loss.flatMap(text -> lastBackup(admin)).ifPresent(lacking::add);
            lacking.addAll(admin.typed().removeShard(shard, force).warnings());
            loss.ifPresent(output()::progress);
            return lacking;
        });
        printResult(output().withWarnings(Map.of("removed", shard), warnings), "shard " + shard + " is removed");
    }

    private void confirm(ClusterAdmin admin, String loss) {
        List<String> losses = new ArrayList<>(List.of(loss));
        losses.addAll(new EndingCopies(NodeModules.calls(admin), shard).previewRemoval());
        lastBackup(admin).ifPresent(losses::add);
        Confirmation.of(output()).require(false, String.join("; ", losses));
    }

    private Optional<String> lastBackup(ClusterAdmin admin) {
        try {
            return BackupScheduleAdmin.of(admin)
                    .status()
                    .map(status -> status.lastComplete()
                            .map(time ->
                                    "the last complete scheduled backup is of " + time.truncatedTo(ChronoUnit.SECONDS)
                                            + ", and lacks any later writes to shard " + shard)
                            .orElse("the schedule has made no complete backup of shard " + shard));
        } catch (AdminException schedulesNoBackups) {
            return Optional.empty();
        }
    }

    /** What goes with the shard; empty if it is not there. */
    private Optional<String> loss(ClusterAdmin admin) {
        for (ShardInfo record : admin.typed().shards()) {
            ShardDescriptor descriptor = record.descriptor();
            if (descriptor.shard().equals(shard)) {
                List<String> routes = admin.topology().routesTo(shard);
                String routed =
                        routes.isEmpty() ? "" : "; these routes still send keys to it: " + String.join(", ", routes);
                return Optional.of(text(descriptor, lastLsn(admin)) + routed);
            }
        }
        return Optional.empty();
    }

    private String text(ShardDescriptor descriptor, OptionalLong lastLsn) {
        List<String> nodes = new ArrayList<>();
        descriptor.peers().forEach(peer -> nodes.add(peer.id().node().value()));
        return "shard " + shard + " (application "
                + descriptor.application() + ", on "
                + String.join(", ", nodes) + ") is deleted permanently, with its log and state"
                + (lastLsn.isPresent() ? ", up to lsn " + lastLsn.getAsLong() : "");
    }

    private OptionalLong lastLsn(ClusterAdmin admin) {
        return admin.typed().status().stream()
                .flatMap(node -> node.replica(shard).stream())
                .mapToLong(ReplicaStatus::appliedLsn)
                .max();
    }
}
