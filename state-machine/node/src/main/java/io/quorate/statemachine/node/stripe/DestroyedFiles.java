package io.quorate.statemachine.node.stripe;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.stripe.StripedObject;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports each striped file that damage has destroyed as a possible loss, once. Thread-safe. */
public final class DestroyedFiles {
    private static final Logger log = LoggerFactory.getLogger(DestroyedFiles.class);

    /** Bounds the records in the metadata if a disk has garbled many files. A scrub names them all. */
    private static final int MAX_REPORTED = 100;

    private final Consumer<PossibleLoss> losses;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    public DestroyedFiles(Consumer<PossibleLoss> losses) {
        this.losses = losses;
    }

    public void report(ShardDescriptor shard, StripedObject file, long stripe) {
        PossibleLoss loss = LossOps.ofFile(shard, file, stripe, System.currentTimeMillis());
        try {
            if (reported.size() < MAX_REPORTED && reported.add(loss.id())) {
                losses.accept(loss);
            }
        } catch (AdminException e) {
            log.warn("[{}] {}; the cluster could not be told: {}", shard.shard(), loss.message(), e.getMessage());
        }
    }
}
