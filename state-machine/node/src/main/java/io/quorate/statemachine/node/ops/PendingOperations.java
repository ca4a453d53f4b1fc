package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.PendingOps;
import io.quorate.statemachine.cluster.protocol.PendingOps.Flow;
import io.quorate.statemachine.cluster.protocol.PendingOps.Sender;
import io.quorate.statemachine.route.MessageSender;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.ReadConsistency;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/** Answers {@link PendingOps} from one replica's state. Blocking. */
final class PendingOperations {
    private PendingOperations() {}

    static Sender count(ManagedShard replica, PendingOps.Count request, Duration timeout) {
        boolean standby = replica.shipping().standing().standby();
        Optional<MessageSender.UndeliveredQueue> queue =
                queueOf(replica, timeout).filter(MessageSender.UndeliveredQueue::isInUse);
        if (queue.isEmpty()) {
            return new Sender(false, false, standby, List.of());
        }
        Map<Optional<ShardId>, Flow> flows = new LinkedHashMap<>();
        request.route()
                .ifPresent(route -> queue.get().pending().forEachRemaining(message -> {
                    Optional<ShardId> receiver =
                            route.shardOf(message.routingKey().toArray());
                    flows.merge(
                            receiver,
                            new Flow(request.shard(), receiver, 1, message.position(), message.position()),
                            (earlier, one) ->
                                    new Flow(one.sender(), receiver, earlier.count() + 1, earlier.first(), one.last()));
                }));
        boolean sentToItself =
                replica.shipping().ownedKeys().isAll() && queue.get().hasSentOnlyToItself();
        return new Sender(true, sentToItself, standby, List.copyOf(flows.values()));
    }

    static PendingOps.Saved save(
            ManagedShard replica, PendingOps.Save request, Duration timeout, NodeId node, Path directory) {
        Iterator<MessageSender.UndeliveredQueue.Pending> pending = queueOf(replica, timeout)
                .orElseThrow(
                        () -> new AdminException(AdminError.REFUSED, "shard " + request.shard() + " sends no messages"))
                .pending();
        Path file = directory.resolve(request.shard() + "-" + UUID.randomUUID() + ".jsonl");
        long count = 0;
        try {
            DurableFiles.createDirectories(file.getParent());
            try (Writer out = Files.newBufferedWriter(file)) {
                while (pending.hasNext()) {
                    MessageSender.UndeliveredQueue.Pending message = pending.next();
                    if (request.route().shardOf(message.routingKey().toArray()).equals(request.receiver())) {
                        out.write(message.json().get() + "\n");
                        count++;
                    }
                }
            }
            DurableFiles.syncTree(file.getParent());
        } catch (IOException e) {
            throw new AdminException(AdminError.FAILED, "node " + node + " cannot write " + file + ": " + e, e);
        }
        return new PendingOps.Saved(node.value(), file.toString(), count);
    }

    static Optional<MessageSender.UndeliveredQueue> queueOf(ManagedShard replica, Duration timeout) {
        return Optional.of(replica.hostedApplication().instance())
                .filter(MessageSender.class::isInstance)
                .map(MessageSender.class::cast)
                .map(sender -> sender.queue(query -> {
                    try {
                        return replica.query(query, ReadConsistency.EVENTUAL, timeout)
                                .join()
                                .value();
                    } catch (CompletionException e) {
                        throw new AdminException(AdminError.FAILED, e.getCause().getMessage(), e);
                    }
                }));
    }
}
