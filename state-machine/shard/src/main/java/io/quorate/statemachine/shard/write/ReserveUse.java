package io.quorate.statemachine.shard.write;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.store.replica.StoredMigration;
import io.quorate.topology.ShardId;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.engine.Work;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripeCommand;
import java.util.List;

/** Decides which records a leader takes while its disk is below the reserve: the metadata, changes of role, and what leads to more room. */
record ReserveUse(ShardContext shard) {

    /** A call is taken or refused whole, which ordered writers rely on. */
    boolean admits(List<LogRecord> records) {
        return shard.descriptor().shard().equals(ShardId.METADATA)
                || !records.isEmpty() && records.stream().allMatch(this::admits);
    }

    private boolean admits(LogRecord record) {
        return switch (record.kind()) {
            case SLOT, DEMOTE, PROMOTE, GUARD, OUTCOME -> true;
            case STRIPE -> !addsFile(StripeCommand.decode(record.payload()));
            case SESSION_OPEN, SESSION_TOUCH, SESSION_CLOSE ->
                shard.node().disk().takesDeletions();
            case KEYS ->
                IdempotencyLifetime.isChange(record)
                        || shard.node().disk().takesDeletions() && !StoredMigration.isStep(record);
            case USER -> shard.node().disk().takesDeletions() && freesSpace(record.payload());
            default -> false;
        };
    }

    /** Tiering moves old log off this disk. */
    private static boolean addsFile(StripeCommand command) {
        return command instanceof StripeCommand.Begin && !command.name().startsWith(ColdSegment.PREFIX);
    }

    private boolean freesSpace(Bytes command) {
        try {
            Work work = Work.of("freesSpace", shard.descriptor().shard(), Work.Pace.PROMPT);
            return shard.node()
                    .executors()
                    .threads()
                    .watch()
                    .get(work, () -> shard.state().application().freesSpace(command));
        } catch (Exception | Error malformed) {
            return false;
        }
    }
}
