package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.List;
import java.util.function.UnaryOperator;
import tools.jackson.databind.node.ObjectNode;

/** Reads and changes the {@link ScheduleState} in the metadata. Blocking. */
final class ScheduleDocuments {
    private static final String PREFIX = "backup/";
    private static final int MAX_CONFLICTS = 5;

    private ScheduleDocuments() {}

    static ScheduleState read(MetadataShard metadata) {
        return parse(metadata.documents(PREFIX, ObjectNode.class));
    }

    private static ScheduleState parse(List<Document<ObjectNode>> documents) {
        return new ScheduleState(
                find(documents, StoredSchedule.KEY).value().map(json -> AdminJson.read(json, StoredSchedule.class)),
                find(documents, ScheduleLedger.KEY)
                        .value()
                        .map(json -> AdminJson.read(json, ScheduleLedger.class))
                        .orElse(ScheduleLedger.NONE));
    }

    /** Changes both documents at once. The end of a run may change them at the same time. */
    static ScheduleState change(MetadataShard metadata, UnaryOperator<ScheduleState> how) {
        for (int attempt = 1; ; attempt++) {
            List<Document<ObjectNode>> stored = metadata.documents(PREFIX, ObjectNode.class);
            ScheduleState before = parse(stored);
            ScheduleState next = how.apply(before);
            try {
                if (!next.equals(before)) {
                    metadata.replaceAll(List.of(
                            find(stored, StoredSchedule.KEY).toOrDeleted(next.schedule()),
                            find(stored, ScheduleLedger.KEY).to(next.ledger())));
                }
                return next;
            } catch (AdminException e) {
                if (e.kind() != AdminError.CONFLICT || attempt == MAX_CONFLICTS) {
                    throw e;
                }
            }
        }
    }

    private static Document<ObjectNode> find(List<Document<ObjectNode>> stored, String key) {
        return stored.stream().filter(it -> it.key().equals(key)).findAny().orElse(Document.absent(key));
    }
}
