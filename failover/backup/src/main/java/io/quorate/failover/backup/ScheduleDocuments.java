package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.databind.node.ObjectNode;

/** Reads and changes the {@link ScheduleState} in the metadata. Blocking. */
final class ScheduleDocuments {
    private static final String PREFIX = "backup/";
    private static final int MAX_CONFLICTS = 5;

    private ScheduleDocuments() {}

    static ScheduleState read(MetadataShard metadata) {
        return parse(metadata.list(PREFIX));
    }

    private static ScheduleState parse(Map<String, ObjectNode> documents) {
        return new ScheduleState(
                Optional.ofNullable(documents.get(StoredSchedule.KEY))
                        .map(json -> AdminJson.read(json, StoredSchedule.class)),
                Optional.ofNullable(documents.get(ScheduleLedger.KEY))
                        .map(json -> AdminJson.read(json, ScheduleLedger.class))
                        .orElse(ScheduleLedger.NONE));
    }

    /** Changes both documents at once. The end of a run may change them at the same time. */
    static ScheduleState change(MetadataShard metadata, UnaryOperator<ScheduleState> how) {
        for (int attempt = 1; ; attempt++) {
            Map<String, ObjectNode> stored = metadata.list(PREFIX);
            ScheduleState before = parse(stored);
            ScheduleState next = how.apply(before);
            try {
                if (!next.equals(before)) {
                    metadata.replaceAll(List.of(
                            change(stored, StoredSchedule.KEY, next.schedule()),
                            change(stored, ScheduleLedger.KEY, Optional.of(next.ledger()))));
                }
                return next;
            } catch (AdminException e) {
                if (e.kind() != AdminError.CONFLICT || attempt == MAX_CONFLICTS) {
                    throw e;
                }
            }
        }
    }

    private static MetadataShard.Change change(Map<String, ObjectNode> stored, String key, Optional<?> next) {
        return new MetadataShard.Change(key, Optional.ofNullable(stored.get(key)), next.map(AdminJson::write));
    }
}
