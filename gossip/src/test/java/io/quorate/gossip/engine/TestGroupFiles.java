package io.quorate.gossip.engine;

import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.TransferBudget;
import io.quorate.wal.transfer.CheckpointReceiver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.ForkJoinPool;

/** The files of a replica without an engine around it. */
final class TestGroupFiles {
    private TestGroupFiles() {}

    static GroupFiles in(Path root, UUID group) {
        PeerId self = new PeerId(new NodeId("a"), new Incarnation(1));
        try {
            return new GroupFiles(
                    root,
                    group,
                    new CheckpointReceiver(
                            root.resolve("incoming"), self, new TransferBudget(), ForkJoinPool.commonPool()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
