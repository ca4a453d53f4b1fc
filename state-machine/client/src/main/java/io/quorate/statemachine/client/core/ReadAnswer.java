package io.quorate.statemachine.client.core;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.RejectReason;
import java.util.Objects;
import java.util.Optional;

/** How a read ended. */
public sealed interface ReadAnswer {
    /** The application answered. */
    record Found(QueryResult result) implements ReadAnswer {
        public Found {
            Objects.requireNonNull(result, "result");
        }
    }

    /** It could not be served. */
    record Refused(RejectReason reason, String message, Optional<ShardId> owner) implements ReadAnswer {
        public Refused(RejectReason reason, String message) {
            this(reason, message, Optional.empty());
        }

        public Refused {
            Objects.requireNonNull(reason, "reason");
            Objects.requireNonNull(message, "message");
        }
    }
}
