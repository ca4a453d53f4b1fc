package io.quorate.failover.procedure;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.node.ops.ModuleContext;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
        return sorted(node.requireLedMetadata().list(PREFIX));
    }

    private static List<Intent> sorted(Map<String, ObjectNode> documents) {
        return documents.values().stream()
                .map(Intent::read)
                .sorted(Comparator.comparingLong(Intent::sequence))
                .toList();
    }

    Intent get(String id) {
        return Intent.read(document(node.requireLedMetadata(), id));
    }

    /** Reads this node's own replica. */
    Intent local(String id) {
        return Intent.read(document(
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
                        sorted(led.get().list(PREFIX)).stream()
                                .filter(it -> !it.status().hasEnded())
                                .toList());
                cached = last;
            } catch (AdminException unreadable) {
                return List.of(); // The status shows that the metadata cannot be read, and the list says why.
            }
        }
        return last.running();
    }

    private static ObjectNode document(MetadataShard metadata, String id) {
        return metadata.get(PREFIX + id)
                .orElseThrow(() -> new AdminException(
                        AdminError.UNKNOWN_OPERATION_ID,
                        "the cluster has no operation '" + id + "'; see 'quorate operations list'"));
    }

    /**
     * Excludes {@link #add}, so that a new intent either sees a lock that a memo takes, or is stored before it.
     *
     * @throws AdminException {@code CONFLICT} if the intent was changed meanwhile
     */
    synchronized Intent update(String id, UnaryOperator<Intent> change) {
        MetadataShard metadata = node.requireLedMetadata();
        ObjectNode stored = document(metadata, id);
        Intent before = Intent.read(stored);
        Intent after = change.apply(before);
        if (!after.equals(before)) {
            metadata.replace(PREFIX + id, Optional.of(stored), Optional.of(after.write()));
        }
        return after;
    }

    /** Stores what the function makes of the present intents and the next sequence number, unless it returns one of those. */
    synchronized Intent add(BiFunction<List<Intent>, Long, Intent> admission) {
        MetadataShard metadata = node.requireLedMetadata();
        Optional<ObjectNode> counter = metadata.get(COUNTER);
        long next =
                counter.map(json -> AdminJson.read(json, Counter.class).last()).orElse(0L) + 1;
        Map<String, ObjectNode> documents = metadata.list(PREFIX);
        List<Intent> present = sorted(documents);
        Intent added = admission.apply(present, next);
        if (!present.contains(added)) {
            List<MetadataShard.Change> changes = new ArrayList<>(List.of(
                    new MetadataShard.Change(COUNTER, counter, Optional.of(AdminJson.write(new Counter(next)))),
                    new MetadataShard.Change(PREFIX + added.id(), Optional.empty(), Optional.of(added.write()))));
            for (Intent old : IntentRules.expired(present)) {
                String key = PREFIX + old.id();
                changes.add(new MetadataShard.Change(key, Optional.of(documents.get(key)), Optional.empty()));
            }
            metadata.replaceAll(changes);
        }
        return added;
    }
}
