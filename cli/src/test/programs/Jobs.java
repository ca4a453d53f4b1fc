import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.subscribe.Subscriber;
import io.quorate.statemachine.subscribe.Subscription;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.slot.SlotCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A user's application: a queue whose answers show what a transaction sees. */
public class Jobs implements Application {
    @Override
    public String name() {
        return "jobs";
    }

    @Override
    public ApplyResult apply(LogEntry entry, StateTransaction state) {
        for (String word : entry.payload().utf8().split(" ")) {
            switch (word) {
                case "refuse" -> {
                    return ApplyResult.refusal("asked to");
                }
                case "nothing" -> {
                    return ApplyResult.OK;
                }
                case "pop" ->
                    state.scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
                        state.delete(key);
                        return false;
                    });
                case "copy" ->
                    state.scan(Bytes.EMPTY, Optional.of(utf8("x")), (key, value) -> {
                        state.put(utf8(key.utf8() + "2"), value);
                        state.delete(utf8("d"));
                        return key.length() < 4;
                    });
                default -> state.put(utf8(word), utf8("v" + state.applyVersion()));
            }
        }
        return ApplyResult.of(query(Bytes.EMPTY, state));
    }

    @Override
    public Bytes query(Bytes from, StateView state) {
        if (from.utf8().equals("?")) {
            throw new IllegalArgumentException("malformed query");
        }
        List<String> rows = new ArrayList<>();
        state.scan(from, Optional.empty(), (key, value) -> rows.add(key.utf8() + "=" + value.utf8()));
        return utf8(String.join(" ", rows));
    }

    /** Appends to an empty shard of this application, and reads it back in each way. */
    static void exercise(ClusterAdmin admin, ShardClient shard) {
        ShardId id = shard.id();
        admin.typed().changeSlot(id, SlotCommand.of(SlotCommand.Operation.CREATE, "audit"));
        List<Lsn> lsns = new ArrayList<>();
        for (String command : List.of("b a", "pop c refuse", "nothing", "d y copy", "pop pop")) {
            AppendOutcome.Committed done = (AppendOutcome.Committed) shard.appendAndWait(utf8(command));
            lsns.add(done.lsn());
            Results.show(
                    id + " append " + command,
                    done.result().refused(),
                    done.result().value(),
                    done.missing());
        }
        Lsn last = lsns.get(lsns.size() - 1);
        Results.show(id + " query", shard.queryAndWait(utf8("c")).value());
        Results.show(
                id + " session read",
                shard.queryAndWait(Bytes.EMPTY, new ReadConsistency.Session(last), ReadPreference.NEAREST)
                        .value());
        Results.fails(id + " malformed query", () -> shard.queryAndWait(utf8("?")));
        Results.show(
                id + " tail",
                admin.tail(id, lsns.get(0), Duration.ZERO).entries().stream().map(LogEntry::payload));

        List<LogEntry> seen = new ArrayList<>();
        Subscriber subscriber = (entries, upTo) -> seen.addAll(entries);
        Subscription subscription =
                new Subscription(admin, id, "audit", entry -> !entry.lsn().equals(last), subscriber);
        while (subscription.delivered().compareTo(last) < 0) {
            subscription.deliver();
        }
        Results.show(id + " subscription", seen.stream().map(LogEntry::payload));
        admin.typed().changeSlot(id, SlotCommand.of(SlotCommand.Operation.PAUSE, "audit"));
        Results.show(
                id + " slot",
                admin.typed().slots(id).get(0).name(),
                admin.typed().slots(id).get(0).condition());
        Results.fails(id + " paused slot", () -> new Subscription(admin, id, "audit", entry -> true, subscriber));
    }
}
