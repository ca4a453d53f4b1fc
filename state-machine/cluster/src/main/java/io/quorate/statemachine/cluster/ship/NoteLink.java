package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.access.PermissionDeniedException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Exchanges texts with a shard name in another cluster, on the connections and with the access rules of shipped logs. A note is a record of
 * kind {@code USER} whose payload is {@code QLIN} and the text. No node logs it, and earlier releases refuse it. The answer's text is the
 * message of a {@link ShipAnswer}. Blocking; one thread uses it.
 */
public final class NoteLink implements AutoCloseable {
    private static final Bytes MAGIC = Bytes.utf8("QLIN");
    private static final long TIMEOUT_SECONDS = 5;

    /** What became of a note. */
    public enum Outcome {
        ANSWERED,
        REFUSED,
        UNREACHABLE
    }

    /** The answer's text, or why there is none. */
    public record Reply(Outcome outcome, String text) {}

    private final Supplier<StandbyLink> connect;
    private Optional<StandbyLink> link = Optional.empty();
    private Optional<Reply> unreachable = Optional.empty();

    NoteLink(Supplier<StandbyLink> connect) {
        this.connect = connect;
    }

    /** Returns the text of a request that is a note. */
    public static Optional<String> textOf(ShipRequest request) {
        LogRecord record = request.record();
        return record.kind() == EntryKind.USER && record.payload().startsWith(MAGIC)
                ? Optional.of(record.payload().utf8().substring(MAGIC.length()))
                : Optional.empty();
    }

    public static ShipAnswer answer(String text) {
        return new ShipAnswer(Optional.empty(), text, "", Lsn.ZERO, 0, false, LogHistory.NONE);
    }

    static ShipRequest request(ShardId shard, String text) {
        return new ShipRequest(
                shard, 0, Lsn.ZERO, LogRecord.sessionless(EntryKind.USER, Bytes.utf8(MAGIC.utf8() + text)));
    }

    static Reply replyOf(ShipAnswer answer) {
        Outcome outcome = answer.refusal()
                .map(reason -> reason == RejectReason.UNAVAILABLE ? Outcome.UNREACHABLE : Outcome.REFUSED)
                .orElse(Outcome.ANSWERED);
        return new Reply(outcome, answer.message());
    }

    /** Sends a note. Once the node was unreachable, later notes fail at once. */
    public Reply ask(ShardId shard, String text) {
        if (unreachable.isPresent()) {
            return unreachable.get();
        }
        try {
            link = Optional.of(link.orElseGet(connect));
            return replyOf(link.get().send(request(shard, text)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failed(e);
        } catch (ExecutionException e) {
            return failed(e.getCause());
        } catch (TimeoutException | StandbyLostException e) {
            return failed(e);
        }
    }

    /** A denial ends the connection, but the caller may have a role on another shard. */
    private Reply failed(Throwable cause) {
        close();
        if (cause.getCause() instanceof PermissionDeniedException) {
            return new Reply(Outcome.REFUSED, cause.getMessage());
        }
        unreachable = Optional.of(new Reply(Outcome.UNREACHABLE, cause.toString()));
        return unreachable.get();
    }

    @Override
    public void close() {
        link.ifPresent(StandbyLink::close);
        link = Optional.empty();
    }
}
