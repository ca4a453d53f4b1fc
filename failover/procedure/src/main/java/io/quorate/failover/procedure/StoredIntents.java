package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import tools.jackson.databind.node.ObjectNode;

/** The intents in the metadata. Thread-safe and blocking. All but the local reads need the metadata's leader. */
final class StoredIntents {
    private static final String PREFIX = "operation/";

    /** Every new intent changes this document, so two that conflict cannot both be added. */
    private static final String COUNTER = "operations";

    private record Counter(long last) {}

    private record Cached(long lsn, List<Intent> running) {}

    private final ModuleContext node;
    private volatile Cached cached = new Cached(-1, List.of());

    StoredIntents(ModuleContext node) {
        this.node = node;
    }

    /** Returns all, oldest first. */
    List<Intent> all() {
        return sorted(node.requireLedMetadata().documents(PREFIX, ObjectNode.class));
    }

    private static List<Intent> sorted(List<Document<ObjectNode>> documents) {
        return documents.stream()
                .map(StoredIntents::read)
                .sorted(Comparator.comparingLong(Intent::sequence))
                .toList();
    }

    Intent get(String id) {
        return read(document(node.requireLedMetadata(), id));
    }

    /** Reads this node's own replica. */
    Intent local(String id) {
        return read(document(
                node.shards()
                        .find(MetadataShard.ID)
                        .map(MetadataShard::local)
                        .orElseThrow(() -> new AdminException(AdminError.NOT_LEADER, "this node has no metadata")),
                id));
    }

    /** Returns those that have not ended if this node leads, and otherwise none. It reads only after the metadata has changed. */
    List<Intent> runningHere() {
        Optional<MetadataShard> led = node.shards()
                .find(MetadataShard.ID)
                .filter(replica -> replica.status().leads())
                .map(MetadataShard::local);
        if (led.isEmpty()) {
            return List.of();
        }
        long lsn = led.get().appliedLsn();
        Cached last = cached;
        if (last.lsn() != lsn) {
            try {
                last = new Cached(
                        lsn,
                        sorted(led.get().documents(PREFIX, ObjectNode.class)).stream()
                                .filter(it -> !it.status().hasEnded())
                                .toList());
                cached = last;
            } catch (AdminException unreadable) {
                return List.of(); // The status shows that the metadata cannot be read, and the list says why.
            }
        }
        return last.running();
    }

    private static Document<ObjectNode> document(MetadataShard metadata, String id) {
        Document<ObjectNode> document = metadata.document(PREFIX + id);
        if (document.value().isEmpty()) {
            throw new AdminException(
                    AdminError.UNKNOWN_OPERATION_ID,
                    "the cluster has no operation '" + id + "'; see 'quorate operations list'");
        }
        return document;
    }

    private static Intent read(Document<ObjectNode> document) {
        return Intent.read(document.value().orElseThrow());
    }

    /**
     * Excludes {@link #add}, so that a new intent either sees a lock that a memo takes, or is stored before it.
     *
     * @throws AdminException {@code CONFLICT} if the intent was changed meanwhile
     */
    synchronized Intent update(String id, UnaryOperator<Intent> change) {
        MetadataShard metadata = node.requireLedMetadata();
        Document<ObjectNode> stored = document(metadata, id);
        Intent before = read(stored);
        Intent after = change.apply(before);
        if (!after.equals(before)) {
            metadata.replace(stored.to(after));
        }
        return after;
    }

    /** Stores what the function makes of the present intents and the next sequence number, unless it returns one of those. */
    synchronized Intent add(BiFunction<List<Intent>, Long, Intent> admission) {
        MetadataShard metadata = node.requireLedMetadata();
        Document<Counter> counter = metadata.document(COUNTER, Counter.class);
        long next = counter.value().map(Counter::last).orElse(0L) + 1;
        List<Document<ObjectNode>> documents = metadata.documents(PREFIX, ObjectNode.class);
        List<Intent> present = sorted(documents);
        Intent added = admission.apply(present, next);
        if (!present.contains(added)) {
            List<MetadataShard.Change> changes = new ArrayList<>(List.of(
                    counter.to(new Counter(next)),
                    Document.absent(PREFIX + added.id()).to(added)));
            for (Intent old : IntentRules.expired(present)) {
                documents.stream()
                        .filter(document -> document.key().equals(PREFIX + old.id()))
                        .forEach(document -> changes.add(document.deleted()));
            }
            metadata.replaceAll(changes);
        }
        return added;
    }
}
