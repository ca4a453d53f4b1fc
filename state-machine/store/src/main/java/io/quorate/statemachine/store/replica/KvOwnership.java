package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvCondition;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.ship.OwnedKeys;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies a shard's {@link OwnedKeys} to the commands and queries of {@code kv}. {@link NamedKeys} does that for other applications. Pure. */
public final class KvOwnership {
    /** A mirror keeps its position in the shard that it writes to, whichever keys that owns. */
    private static final Bytes MIRROR_POSITIONS = Bytes.utf8(".quorate/subscriptions/");

    private KvOwnership() {}

    /** Goes by the name, so that a replay through a wrapper of the application decides as the replicas did. */
    public static boolean appliesTo(String application) {
        return application.equals(KvApplication.NAME);
    }

    static Optional<ShardId> otherOwner(OwnedKeys owned, Bytes key) {
        return key.startsWith(MIRROR_POSITIONS) ? Optional.empty() : owned.otherOwner(key);
    }

    /** Rejects a command that writes or tests a key of another shard. A timer passes, because it would otherwise fire again and again. */
    public static Optional<Rejected> objection(OwnedKeys owned, LogRecord record) {
        if (owned.isAll() || record.kind() != EntryKind.USER || record.timer().isPresent()) {
            return Optional.empty();
        }
        return owned.objection(keysOf(record.payload())
                .filter(key -> !key.startsWith(MIRROR_POSITIONS))
                .toList());
    }

    private static Stream<Bytes> keysOf(Bytes payload) {
        KvCommand command;
        try {
            command = KvCommand.decodeWithTtl(payload);
        } catch (CorruptFormatException refusedByTheApplication) {
            return Stream.empty();
        }
        return command instanceof KvCommand.Transaction transaction
                ? Stream.concat(
                        transaction.conditions().stream().map(KvCondition::key),
                        transaction.writes().stream().map(KvCommand.Write::key))
                : Stream.of(((KvCommand.Write) command).key());
    }

    /** Returns a view whose scans leave out the keys of other shards, and whose {@code get} refuses them. */
    public static StateView view(OwnedKeys owned, StateView all) {
        return owned.isAll() ? all : new OwnedView(owned, all);
    }

    private record OwnedView(OwnedKeys owned, StateView all) implements StateView {
        @Override
        public boolean owns(Bytes routingKey) {
            return owned.owns(routingKey);
        }

        @Override
        public Optional<Bytes> get(Bytes key) {
            otherOwner(owned, key).map(OwnedKeys::refusal).ifPresent(refusal -> {
                throw new ReadUnavailableException(refusal.reason(), refusal.message(), refusal.owner());
            });
            return all.get(key);
        }

        @Override
        public void scan(Bytes from, Optional<Bytes> to, Visitor visitor) {
            if (!owned.isByRanges()) {
                all.scan(from, to, (key, value) -> owned.otherOwner(key).isPresent() || visitor.visit(key, value));
                return;
            }
            boolean[] wantsMore = {true};
            Optional<Bytes> next = Optional.of(from);
            while (wantsMore[0] && next.isPresent()) {
                Bytes first = next.get();
                next = owned.nextBoundary(first).filter(end -> to.isEmpty() || end.compareTo(to.get()) < 0);
                if (owned.otherOwner(first).isEmpty()) {
                    all.scan(first, next.or(() -> to), (key, value) -> {
                        wantsMore[0] = visitor.visit(key, value);
                        return wantsMore[0];
                    });
                }
            }
        }
    }
}
