package io.quorate.statemachine.cluster.ship;

import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.slot.Slot;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a standby that is sent nothing, since its slot is paused or invalidated, whether it was promoted: nobody else tells its primary. Any
 * of its members knows. Runs in a thread of its own.
 */
final class PromotionWatch implements Runnable, SlotSender {
    private static final Logger log = LoggerFactory.getLogger(PromotionWatch.class);
    private static final Duration EACH = Duration.ofSeconds(2);

    private final SlotSource source;
    private final ShipTarget target;
    private final Function<String, StandbyLink> connect;
    private final StandbyShippers.Introductions lineage;
    private final Thread thread;
    private volatile boolean closed;

    PromotionWatch(
            SlotSource source,
            Function<String, StandbyLink> connect,
            StandbyShippers.Introductions lineage,
            ThreadOwner threads) {
        this.lineage = lineage;
        this.source = source;
        this.target = ShipTarget.parse(source.target());
        this.connect = connect;
        this.thread = threads.task("watch-" + source.name(), Stop.FINISH, this);
    }

    /** A standby that went on by itself has taken this shard's place: what is written here from now on would be lost. */
    static void fenceIfPromoted(
            SlotSource source,
            ShipAnswer answer,
            Supplier<StandbyLink> connect,
            StandbyShippers.Introductions lineage) {
        Standing own = source.shard().shipping().standing();
        Optional<LogHistory> successor = Optional.of(answer.history())
                .filter(own.history()::isContinuedBy)
                .or(() -> own.history().overtakenBy(answer.history(), recoveries(source, own.history())));
        if (successor.isPresent()
                && (!own.standby() || own.fork().isEmpty())
                && !mayBeCopy(source, answer, connect, lineage)) {
            log.warn("[{}] the standby was promoted: this shard takes no more appends", source.name());
            source.shard().shipping().demote(successor, ShipWindow.PATIENCE).join();
        }
    }

    private static boolean mayBeCopy(
            SlotSource source,
            ShipAnswer answer,
            Supplier<StandbyLink> connect,
            StandbyShippers.Introductions lineage) {
        ShardId receiver = ShipTarget.parse(source.target())
                .shard()
                .orElse(source.shard().descriptor().shard());
        try (NoteLink link = new NoteLink(connect)) {
            Lsn position = source.current().map(Slot::confirmed).orElse(Lsn.ZERO);
            return lineage.mayBeCopy(source.shard(), answer.history(), position, text -> link.ask(receiver, text));
        }
    }

    /**
     * Returns the groups in which the shard continued as a primary. That leaves out a group that was recovered as a standby and then
     * promoted, because its timeline is the first one of this shard.
     */
    private static Set<UUID> recoveries(SlotSource source, LogHistory history) {
        ShardDescriptor shard = source.shard().descriptor();
        Set<UUID> own = new HashSet<>();
        for (Generation at = shard.generation().created(); at.compareTo(shard.generation()) <= 0; at = at.recovered()) {
            own.add(ShardDescriptor.groupId(shard.cluster(), shard.shard(), at));
        }
        Set<UUID> recoveries = new HashSet<>();
        for (int i = 1; i < history.life(); i++) {
            UUID before = history.lives().get(i - 1).group();
            UUID group = history.lives().get(i).group();
            if (own.contains(before) && own.contains(group) && !group.equals(before)) {
                recoveries.add(group);
            }
        }
        return recoveries;
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void run() {
        for (int next = 0; !closed; next = (next + 1) % target.addresses().size()) {
            ask(target.addresses().get(next)).ifPresent(this::ask);
            try {
                TimeUnit.NANOSECONDS.sleep(EACH.toNanos());
            } catch (InterruptedException e) {
                closed = true; // nobody else interrupts it
            }
        }
    }

    /** Returns the address of a member if the node no longer has the standby. */
    private Optional<String> ask(String address) {
        try (StandbyLink link = connect.apply(address)) {
            ShipWindow window = new ShipWindow(link, (taken, after) -> {});
            source.requireStandby(window, target, lineage);
            ShipAnswer answer = window.ask(source.greeting(target));
            fenceIfPromoted(source, answer, () -> connect.apply(address), lineage);
            return Optional.of(answer.leader())
                    .filter(member -> !member.isEmpty()
                            && answer.refusal().equals(Optional.of(RejectReason.UNKNOWN_SHARD))
                            && !ShipTarget.isHttp(address));
        } catch (StandbyLostException e) {
            log.debug("[{}] {} does not say whether it was promoted: {}", source.name(), address, e.getMessage());
        } catch (RuntimeException e) {
            log.error("[{}] asking {} met a bug; tried again", source.name(), address, e);
        }
        return Optional.empty();
    }

    @Override
    public boolean serves(SlotSource other) {
        return thread.isAlive() && source.equals(other);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
