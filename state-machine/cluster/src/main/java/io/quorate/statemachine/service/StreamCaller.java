package io.quorate.statemachine.service;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.LogRecord;
import java.util.List;
import java.util.Optional;

/**
 * Gives the requests of one stream the name of their caller. A node may name the caller for which it sends a request. Any other name in a
 * request is replaced by the authenticated one, or dropped. Without a policy every caller is a node, and a user stays, so that an embedding
 * program can call for one at a leader on another node. Called by one thread at a time.
 */
final class StreamCaller {
    private final Optional<CallAccess> access;
    private final boolean inProcess;

    /** The caller for which {@link #name} was found; null before the first request. */
    private Caller known;

    private Optional<String> name = Optional.empty();

    /** @param inProcess true if the client is this node's own */
    StreamCaller(Optional<CallAccess> access, boolean inProcess) {
        this.access = access;
        this.inProcess = inProcess;
    }

    Optional<CallAccess> access() {
        return access;
    }

    /** @param takesNames true if the shard's application knows its callers */
    List<LogRecord> records(List<LogRecord> records, boolean takesNames) {
        if (takesNames && isBelieved()) {
            return records;
        }
        Optional<String> caller = takesNames ? name() : Optional.empty();
        for (LogRecord record : records) {
            if (caller.isPresent() || record.caller().isPresent()) {
                return records.stream()
                        .map(each -> takesNames && keeps(each.caller()) ? each : each.calledBy(caller))
                        .toList();
            }
        }
        return records;
    }

    Bytes query(Bytes query, boolean takesNames) {
        return takesNames && (isBelieved() || keeps(CallerQuery.callerOf(query)))
                ? query
                : CallerQuery.as(takesNames ? name() : Optional.empty(), query);
    }

    private boolean keeps(Optional<String> claimed) {
        return access.isEmpty() && claimed.filter(CallerText::isUser).isPresent();
    }

    private boolean isBelieved() {
        return inProcess || access.isPresent() && access.get().caller().has(AccessRole.NODE);
    }

    private Optional<String> name() {
        if (access.isPresent() && access.get().caller() != known) {
            known = access.get().caller();
            name = CallerNames.of(known);
        }
        return name;
    }
}
