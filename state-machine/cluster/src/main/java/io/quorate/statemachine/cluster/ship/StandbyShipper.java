package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.statemachine.store.hosted.ShipProgress;
import io.quorate.topology.ShardId;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.retry.Backoff;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.ForkSearch.Match;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * Sends one shard's log to one standby, for as long as this node leads the shard: from where the standby is, several requests at a time. Runs in a thread of its own.
 */
final class StandbyShipper extends RetryingSender {
    private static final Logger log = LoggerFactory.getLogger(StandbyShipper.class);
    private static final int STATE_BYTES = 256 << 10;
    private static final Duration IDLE = Duration.ofMillis(200);
    private static final Duration CONFIRM_EACH = Duration.ofSeconds(1);
    /** Failures that make the pause longer, to under two seconds: a standby that is in reach must not take it for our end. */
    static final int MOST_COUNTED_WHERE_GREETED = 5;

    private final ShipTarget target;
    private final ThreadOwner threads;
    private final Function<String, StandbyLink> connect;
    private final StandbyShippers.Introductions introductions;
    private final StandbyNews news;
    private final BatchFit fit;

    private volatile long applied;
    private volatile long sentBytes;

    /** In which this node led when the present attempt began. */
    private long epoch;
    /** A standby that has heard of another's promotion counts as attached again only after a new introduction. */
    private int introducedInTimeline;

    /** Whether the last attempt found the leader of the standby. */
    private boolean greeted;

    /** Whether the standby belongs to another primary, whose silence a farewell would hide. */
    private volatile boolean foreign;

    /** Whether the standby answered a ping while the oldest request was on its way. */
    private boolean slow;

    /** The refusal by which the standby said that this log does not go on from its last entry. */
    private Optional<ShipAnswer> diverged = Optional.empty();

    private long confirmed;
    private long confirmedNanos;
    /** As {@link SlotSource#worthConfirming}. */
    private long worthConfirming;

    StandbyShipper(
            SlotSource source,
            Function<String, StandbyLink> connect,
            StandbyShippers.Introductions introductions,
            Backoff backoff,
            long seed,
            ThreadOwner threads) {
        super(source, ShardShipping.Receiver.STANDBY, backoff, seed, threads);
        this.threads = threads;
        this.target = ShipTarget.parse(source.target());
        this.fit = new BatchFit(target.batching());
        this.connect = connect;
        this.introductions = introductions;
        this.news = new StandbyNews(source.shard());
    }

    @Override
    public void run() {
        Optional<String> next = Optional.empty();
        int tried = 0;
        while (!closed) {
            greeted = false;
            slow = false;
            boolean toldSo = next.isPresent();
            String address = next.orElse(
                    target.addresses().get(tried % target.addresses().size()));
            try (StandbyLink link = connect.apply(address)) {
                next = ship(link, address);
            } catch (StandbyRefusedException e) {
                next = Optional.empty();
                if (e.answer().refusal().equals(Optional.of(RejectReason.TOO_LARGE))) {
                    fit.tooLarge(System.nanoTime());
                }
                PromotionWatch.fenceIfPromoted(source, e.answer(), () -> connect.apply(address), introductions);
                stopIfDiverged(e.answer());
                failed(logOfRefusals(), "nothing is sent to " + address, e);
            } catch (StandbyLostException | ReadUnavailableException e) {
                if (slow) { // a proxy, or a standby of an earlier build, cuts requests that take too long
                    fit.tooLarge(System.nanoTime());
                }
                next = Optional.empty();
                failed(logOfRefusals(), "nothing is sent to " + address, e);
            } catch (RuntimeException | Error e) {
                next = Optional.empty();
                failed(log, "nothing is sent to " + address, e);
                log.error("[{}] sending to {} met a bug; tried again", source.name(), address, e);
            }

            if (greeted) {
                next = Optional.of(address);
                pause(Math.min(failures, MOST_COUNTED_WHERE_GREETED));
            } else if (next.isEmpty() || toldSo) { // two nodes may name each other for a while
                tried++;
                pause(failures);
            }
        }
    }

    /** Sends until something fails; or says where to go on. */
    private Optional<String> ship(StandbyLink link, String address) {
        epoch = source.shard().status().epoch();
        source.checkLeads(epoch);
        news.begin(epoch);
        fit.connected();
        ShipWindow greeting = new ShipWindow(link, (answer, after) -> {}); // what it has may not be of this log
        requireOwnStandby(greeting);
        long begin = System.nanoTime();
        ShipAnswer start = greet(greeting);
        if (start.refusal().isPresent()) {
            boolean elsewhere = !start.leader().isEmpty() && !start.leader().equals(address);
            if (elsewhere && !ShipTarget.isHttp(address)) { // nodes know each other by the port for consensus
                return Optional.of(start.leader());
            }
            throw new StandbyRefusedException(start);
        }
        requireNoRefill(start);
        greeted = true;
        diverged = diverged.filter(then -> then.applied().equals(start.applied()));
        if (diverged.isPresent()) {
            throw new StandbyRefusedException(diverged.get());
        }
        Duration after = Duration.ofNanos(System.nanoTime() - begin);
        introducedInTimeline = timeline();
        BooleanSupplier detached = introduce(greeting);
        compareLast(new ShipWindow(link, (answer, took) -> {}, Optional.of(() -> ping(address))), start.applied());
        requireSameLast(greeting, start);
        if (start.applied().value() == 0 && source.isGuarded()) {
            banPromotion(greeting);
        }
        heard(start, after);
        if (failures == 0) {
            log.info(
                    "[{}] sends to {} from entry {} on",
                    source.name(),
                    address,
                    start.applied().next());
            problem = Optional.empty();
        }
        send(new ShipWindow(link, this::taken, Optional.of(() -> ping(address))), start, detached);
        return Optional.empty();
    }

    private ShardId standby() {
        return target.shard().orElse(source.shard().descriptor().shard());
    }

    private boolean isSealed() {
        return source.shard().shipping().standing().succeeded();
    }

    /** The halves of a sealed shard refuse it for as long as it exists, which needs no operator. */
    private Logger logOfRefusals() {
        return isSealed() ? NOPLogger.NOP_LOGGER : log;
    }

    /** This precedes the greeting, which the standby would take for a call of its primary. */
    private void requireOwnStandby(ShipWindow window) {
        source.requireStandby(window, target, introductions);
        Optional<String> objection = introductions.objectionTo(
                source.shard(), target, text -> NoteLink.replyOf(window.ask(NoteLink.request(standby(), text))));
        foreign = objection.isPresent();
        if (objection.isPresent()) {
            throw new StandbyLostException(objection.get());
        }
    }

    /** The slots of a manual split have any names. A standby of such a shard still gets the rest of the log that it has begun. */
    private void requireNoRefill(ShipAnswer start) {
        boolean fills = start.applied().value() == 0 || ShipTarget.SPLIT_SLOTS.contains(source.slot());
        if (isSealed()
                && fills
                && !introductions.mayRefill(source.shard().descriptor().shard(), standby())) {
            throw new StandbyLostException("this shard was split, so its data is outdated");
        }
    }

    private int timeline() {
        return source.shard().shipping().standing().history().life();
    }

    /** A sender whose slot has just been dropped must not undo the detachment. */
    private BooleanSupplier introduce(ShipWindow window) {

        if (source.current().isEmpty()) {
            return () -> false;
        }
        return introductions.introduce(
                source.shard(),
                source.slot(),
                target,
                text -> NoteLink.replyOf(window.ask(NoteLink.request(standby(), text))));
    }

    /** An empty standby does not know that this primary may hold a lease, and would let itself be promoted beside it. */
    private void banPromotion(ShipWindow window) {
        ShipAnswer answer = window.ask(request(EntryKind.GUARD, ShardGuard.BAN.encode()));
        if (answer.refusal().isPresent()) {
            throw new StandbyLostException(
                    "the new standby cannot be told of the arbiter (" + answer.message()
                            + "); if that lasts, run 'quorate standby arbiter remove', and set it again after the standby has caught up");
        }
    }

    private void ping(String address) {
        try (StandbyLink link = connect.apply(address)) {
            new ShipWindow(link, (answer, after) -> {}).ask(source.greeting(target));
        }
        slow = true;
    }

    /** A standby that knows of a later epoch is shown that this one is the present: the shard may have been put back to an earlier state. */
    private ShipAnswer greet(ShipWindow window) {
        ShipAnswer answer = window.ask(request(List.of(), 0));
        if (!answer.refusal().equals(Optional.of(RejectReason.STALE_EPOCH))) {
            return answer;
        }
        log.warn("[{}] {}; it is told whether this node leads all the same", source.name(), answer.message());
        news.refused(answer);
        return window.ask(request(List.of(), 0));
    }

    /**
     * Sends the standby its last entry again, which it refuses if it has another one there. Histories do not tell where a primary was put
     * back to an earlier image of its disks.
     */
    private void compareLast(ShipWindow window, Lsn last) {
        Lsn here = source.shard().status().applied();
        if (last.compareTo(here) > 0) {
            throw new StandbyLostException(
                    "the standby has entries up to " + last + ", and this log ends with " + here
                            + "; if that stays so, this shard was put back to an earlier state, and only the standby has the entries that it lost."
                            + " Promote the standby and run 'quorate standby rejoin' here; or give them up and create the standby again");
        }
        Standing own = source.shard().shipping().standing();
        // of an entry that it wrote itself, as a primary, it knows no checksum
        boolean isItsOwn =
                own.history().lives().stream().anyMatch(life -> life.after().equals(last));
        if (!isItsOwn) {
            source.read(last, SlotSource.ONE, Duration.ZERO)
                    .ifPresent(slice -> window.send(request(slice.entries(), 0)));
            window.drain();
        }
    }

    /**
     * Compares the receiver's last entry here, because a former primary stores no checksum of its own last entry. Its history does not
     * tell either: if it was restored from a backup, its log left this one before the promotion.
     */
    private void requireSameLast(ShipWindow window, ShipAnswer start) {
        Lsn last = start.applied();
        if (last.value() == 0 || start.copying()) {
            return;
        }
        boolean acrossPromotion = start.history().life()
                < source.shard().shipping().standing().history().life();
        int ours = source.checksum(last);
        if (ours == 0 && !acrossPromotion && !source.isAt(last)) {
            throw new StandbyLostException("the standby's last entry " + last
                    + " cannot be compared, since this log no longer has it, so the standby cannot catch up; "
                    + wayToStartOver());
        }
        int theirs = window.ask(source.checksumQuery(target, last))
                .checksum()
                .orElseThrow(() -> new StandbyLostException("the standby has not told the checksum of its last entry "
                        + last + "; if it runs a release before Quorate 0.9, upgrade it"));
        Match match = Match.of(ours, theirs);
        if (match == Match.DIFFERENT || match == Match.UNKNOWN && acrossPromotion) {
            String why = match == Match.DIFFERENT
                    ? "the logs differ: the standby's last entry " + last + " is not the one here"
                    : "the standby's last entry " + last
                            + " cannot be compared, since one of the logs no longer has it";
            throw new StandbyLostException(
                    why + ". If it is a former primary, run 'quorate standby rejoin' in its cluster, which saves"
                            + " the entries that only it has; otherwise remove it and create it again");
        }
    }

    private String wayToStartOver() {
        return ShipTarget.SPLIT_SLOTS.contains(source.slot())
                ? "run 'quorate shards split " + source.shard().descriptor().shard() + " --abort', and split again"
                : "remove it and create it again. If this shard was put back to an earlier state, first save the"
                        + " standby's data, which may include writes that this shard has lost";
    }

    private void send(ShipWindow window, ShipAnswer start, BooleanSupplier detached) {
        // of a copy that broke off with another leader only the whole helps
        // An empty standby begins at the oldest version of its build, which need not be the one that this log began
        // with.
        boolean skipsOldVersions = start.applied().value() == 0
                && source.shard().status().versions().applyVersion() > 1;
        Lsn next = start.copying() || skipsOldVersions
                ? copyState(window).next()
                : start.applied().next();
        int before = 0;
        while (!closed) {
            source.checkLeads(epoch);
            if (timeline() != introducedInTimeline || detached.getAsBoolean()) {
                window.drain();
                return;
            }
            Optional<LogSlice> slice = source.read(next, fit.batching().limits(), IDLE, window::takeAnswersUntil);
            if (slice.isEmpty() || endsBeforeSlot(slice.get())) {
                next = copyState(window).next();
                before = 0;
                continue;
            }
            List<LogEntry> read = linger(slice.get().entries(), window);
            List<LogEntry> entries = source.beforeStop(read);
            if (!entries.isEmpty() || news.hasSomething()) {
                fit.sent(entries.size());
                window.send(request(entries, before));
            }
            if (entries.size() < read.size()) {
                window.drain();
                closed = true; // a resumed slot gets a new sender
                return;
            }
            if (entries.isEmpty()) {
                window.drain();
            } else {
                LogEntry last = entries.get(entries.size() - 1);
                next = last.lsn().next();
                before = last.checksum();
                worthConfirming = SlotSource.worthConfirming(entries, worthConfirming);
            }
            confirm();
        }
    }

    /**
     * Returns whether a first batch would leave the standby before the position of its slot. Nothing retains the entries up to there, so a
     * restart or a change of leader can take them away, and only an empty standby accepts a copy of the state.
     */
    private boolean endsBeforeSlot(LogSlice slice) {
        return !slice.entries().isEmpty()
                && slice.entries().get(0).lsn().value() == 1
                && source.current()
                        .filter(slot -> slice.next().compareTo(slot.confirmed()) <= 0)
                        .isPresent();
    }

    private List<LogEntry> linger(List<LogEntry> beginning, ShipWindow window) {
        long deadline = System.nanoTime() + fit.batching().linger().toNanos();
        return fit.batching().fill(beginning, (last, room) -> {
            long left = deadline - System.nanoTime();
            return left <= 0
                    ? List.of()
                    : source.read(last.lsn().next(), room, Duration.ofNanos(left), window::takeAnswersUntil)
                            .map(LogSlice::entries)
                            .orElse(List.of());
        });
    }

    private ShipRequest request(List<LogEntry> entries, int before) {
        return request(EntryKind.SHIPPED, source.encode(before, entries, target.compression()));
    }

    private ShipRequest request(EntryKind kind, Bytes payload) {
        sentBytes += payload.length(); // by this thread only
        return news.with(standby(), LogRecord.sessionless(kind, payload));
    }

    /** The whole state, since the log is not held back that far. Returns the last entry in it. */
    private Lsn copyState(ShipWindow window) {
        log.info(
                "[{}] sends the whole state: the standby lacks entries that are not kept here, or are of an old apply version",
                source.name());
        Lsn[] at = {Lsn.ZERO};
        source.shard().shipping().copyState(random.nextLong(1, Long.MAX_VALUE), STATE_BYTES, part -> {
            at[0] = part.copy().lsn();
            if (part.number() == 0 && !source.isActiveAt(at[0])) {
                closed = true;
                return false;
            }
            fit.sent(0);
            window.send(request(EntryKind.STATE, part.encode(target.compression())));
            source.checkLeads(epoch);
            return !closed;
        });
        window.drain();
        return at[0];
    }

    private void taken(ShipAnswer answer, Duration after) {
        if (failures > 0) {
            log.info("[{}] the standby takes what it is sent again", source.name());
            failures = 0;
            problem = Optional.empty();
        }
        slow = false;
        fit.taken(System.nanoTime());
        heard(answer, after);
    }

    private void heard(ShipAnswer answer, Duration after) {
        applied = answer.applied().value();
        source.shard().shipping().standbyHas(source.slot(), answer.applied(), after);
        news.answered(answer);
    }

    /** Remembered, since the entry that shows it may leave this log, and those behind it would be taken then. */
    private void stopIfDiverged(ShipAnswer answer) {
        boolean promoted = answer.history().life()
                > source.shard().shipping().standing().history().life();
        if (greeted
                && !promoted
                && source.current().isPresent() // After a switchover, this shard may already follow the receiver.
                && diverged.isEmpty()
                && answer.refusal().equals(Optional.of(RejectReason.OTHER_HISTORY))) {
            diverged = Optional.of(answer);
            log.error(
                    "[{}] shipping to the standby has stopped until it is recreated: {}",
                    source.name(),
                    answer.message());
        }
    }

    /** Lets the log behind the standby go, now and then. */
    private void confirm() {
        long upTo = Math.min(applied, worthConfirming);
        if (upTo > confirmed && System.nanoTime() - confirmedNanos >= CONFIRM_EACH.toNanos()) {
            confirmed = upTo;
            confirmedNanos = System.nanoTime();
            source.confirm(upTo);
        }
    }

    @Override
    ShipProgress progress() {
        return source.progress(new Lsn(applied), news.lag(), sentBytes, allFailures, problem);
    }

    @Override
    public void dismiss() {
        close();
        if (!foreign) {
            new Farewell(source, target, connect, backoff, random.nextLong()).start(threads);
        }
    }
}
