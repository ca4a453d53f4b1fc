package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.wal.stripe.ColdSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves the {@link LossOps} on the metadata's leader, whose status has a finding for each stored loss. Thread-safe. */
public final class LossOperations {
    private static final int MAX_LOST_FILES = 256;

    private final MetadataNotes<PossibleLoss> stored;
    private final MetadataNotes<LossOps.Losses> lostFiles;
    private final Supplier<List<PossibleLoss>> unsent;

    /** @param unsent the losses that this node has not been able to store in the metadata yet */
    public LossOperations(LocalNode node, Supplier<List<PossibleLoss>> unsent) {
        this.stored = new MetadataNotes<>(node, LossOps.PREFIX, PossibleLoss.class);
        this.lostFiles = new MetadataNotes<>(node, LossOps.LOST_FILES, LossOps.Losses.class);
        this.unsent = unsent;
    }

    public void addTo(NodeOperations operations) {
        operations.serve(LossOps.LIST, request -> new LossOps.Losses(stored.current()));
        operations.serve(LossOps.RECORD, loss -> {
            if (loss.file().filter(name -> ColdSegment.of(name).isEmpty()).isPresent()) {
                rememberFile(loss);
            }
            stored.swap(loss.id(), Optional.empty(), Optional.of(loss));
            return AdminOperation.EMPTY;
        });
        operations.serve(LossOps.CLEAR, request -> {
            stored.set(request.id(), Optional.empty());
            return AdminOperation.EMPTY;
        });
        operations
                .status()
                .report(() -> Stream.concat(stored.all().stream(), unsent.get().stream())
                        .map(LossOperations::findingOf)
                        .toList());
    }

    private synchronized void rememberFile(PossibleLoss loss) {
        List<PossibleLoss> all =
                new ArrayList<>(lostFiles.get("").map(LossOps.Losses::losses).orElse(List.of()));
        if (all.stream().noneMatch(known -> known.id().equals(loss.id()))) {
            all.add(new PossibleLoss(loss.id(), loss.shard(), Optional.empty(), loss.file(), "", loss.timeMillis()));
            lostFiles.set(
                    "",
                    Optional.of(new LossOps.Losses(all.subList(Math.max(0, all.size() - MAX_LOST_FILES), all.size()))));
        }
    }

    static ClusterFinding findingOf(PossibleLoss loss) {
        String shard = loss.shard().value();
        List<NextAction> actions = new ArrayList<>();
        loss.file()
                .filter(name -> ColdSegment.of(name).isEmpty())
                .ifPresent(name -> actions.add(NextAction.giveUp("raid", "delete", shard, name)
                        .explained("Unless you have put the file again, delete it.")));
        actions.add(NextAction.giveUp("losses", "acknowledge", loss.id())
                .explained("Restore what is missing, and then accept the loss."));
        return new ClusterFinding(
                ClusterFinding.Code.POSSIBLE_LOSS,
                "",
                shard,
                "shard " + shard + " may have lost data (" + loss.id() + "): " + loss.message(),
                actions);
    }
}
