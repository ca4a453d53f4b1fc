package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.logapp.LogPage;
import io.quorate.statemachine.logapp.LogQuery;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.TailOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.slot.EntryDetails;
import io.quorate.wal.slot.EntryOutcomes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Reads the entries that a shard of the application {@code log} stores, or the commands in the leader's log of any other shard. */
public final class LoggedEntries implements LogSource<TrailEntry> {
    /** A shorter log under the same name looks like an idle one, so the shard is checked at this period while nothing comes. */
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(1);

    private final ClusterAdmin admin;
    private final ShardDescriptor shard;
    private final Optional<String> slot;
    private final Duration wait;
    private final Function<ShardDescriptor, QuorateClient> clients;
    private Optional<QuorateClient> client = Optional.empty();
    private boolean mayHaveMoved;
    private boolean detailed;
    /** Only a read after one that found nothing waits, so a reader learns at once that it has reached the end. */
    private boolean idle;

    private long checkedNanos = System.nanoTime();

    /**
     * @param slot a slot that must stay active
     * @param wait how long a read of the leader's log waits for an entry; below the admin's timeout
     * @param clients makes a client that finds a shard, which this closes
     */
    public LoggedEntries(
            ClusterAdmin admin,
            ShardDescriptor shard,
            Optional<String> slot,
            Duration wait,
            Function<ShardDescriptor, QuorateClient> clients) {
        this.admin = admin;
        this.shard = shard;
        this.slot = slot;
        this.wait = wait;
        this.clients = clients;
    }

    /** Asks for the outcomes and times of the entries too, which takes further calls for each page. */
    public LoggedEntries withDetails(boolean wanted) {
        detailed = wanted;
        return this;
    }

    @Override
    public Page<TrailEntry> after(Lsn position) {
        Page<TrailEntry> page = isStored() ? dated(stored(position.next())) : logged(position.next());
        idle = page.end().equals(position);
        if (!idle || System.nanoTime() - checkedNanos >= CHECK_PERIOD.toNanos()) {
            SameShard.require(admin, shard);
            checkedNanos = System.nanoTime();
        }
        if (slot.isPresent() && !page.entries().isEmpty()) {
            Lsn last = page.entries().getLast().lsn();
            admin.outcomes(shard.shard(), slot.get(), last, last); // It fails unless the slot is active.
        }
        return page;
    }

    private boolean isStored() {
        return shard.application().equals(LogApplication.NAME);
    }

    /** Returns the first LSN from this one on at which a read can begin. */
    Lsn firstKept(Lsn from) {
        return isStored() || isInLog(from)
                ? from
                : firstInLog(from, new Lsn(admin.typed().leader(shard.shard()).appliedLsn() + 1));
    }

    /** Bisects, because only the text of a node's error names that entry. The log must have {@code kept}, or end before it. */
    private Lsn firstInLog(Lsn deleted, Lsn kept) {
        if (kept.value() - deleted.value() <= 1) {
            return kept;
        }
        Lsn middle = new Lsn((deleted.value() + kept.value()) / 2);
        return isInLog(middle) ? firstInLog(deleted, middle) : firstInLog(middle, kept);
    }

    private boolean isInLog(Lsn lsn) {
        return readUnlessDeleted(lsn, Optional.of(1)).isPresent();
    }

    private Optional<LogSlice> readUnlessDeleted(Lsn from, Optional<Integer> maxEntries) {
        LogOps.Tail request =
                new LogOps.Tail(shard.shard(), from, maxEntries, 0, VersionSupport.FEATURE_LEVELS.newest());
        try {
            return Optional.of(TailOperations.read(NodeModules.calls(admin).onLeader(LogOps.TAIL, request)));
        } catch (AdminException e) {
            if (e.kind() != AdminError.TRUNCATED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Page<TrailEntry> logged(Lsn from) {
        LogSlice slice = admin.tail(shard.shard(), from, idle ? wait : Duration.ZERO);
        Lsn end = new Lsn(slice.next().value() - 1);
        if (!detailed || slice.entries().isEmpty()) {
            return new Page<>(TrailEntry.join(slice.entries(), EntryOutcomes.unknownUpTo(end), EntryDetails.NONE), end);
        }
        LogOps.Range range =
                new LogOps.Range(shard.shard(), slice.entries().getFirst().lsn(), end, Optional.empty(), true);
        LogOps.Outcomes known = NodeModules.calls(admin).onLeader(LogOps.OUTCOMES, range);
        EntryOutcomes outcomes = new EntryOutcomes(known.knownFrom(), Set.copyOf(known.withoutEffect()));
        return new Page<>(
                TrailEntry.join(slice.entries(), outcomes, known.details().orElse(EntryDetails.NONE)), end);
    }

    private Page<TrailEntry> dated(LogPage page) {
        Map<Lsn, TrailEntry.Time> times = detailed && !page.entries().isEmpty()
                ? times(
                        page.entries().getFirst().lsn(),
                        page.entries().getLast().lsn())
                : Map.of();
        return new Page<>(
                page.entries().stream()
                        .map(it -> TrailEntry.stored(it.lsn(), it.data(), Optional.ofNullable(times.get(it.lsn()))))
                        .toList(),
                new Lsn(page.next().value() - 1));
    }

    /** A stored entry has a time only while it is in the leader's log too. */
    private Map<Lsn, TrailEntry.Time> times(Lsn first, Lsn last) {
        Map<Lsn, TrailEntry.Time> times = new HashMap<>();
        Lsn from = isInLog(first) ? first : isInLog(last) ? firstInLog(first, last) : last.next();
        while (from.compareTo(last) <= 0) {
            Optional<LogSlice> slice = readUnlessDeleted(from, Optional.empty())
                    .filter(it -> !it.entries().isEmpty());
            slice.ifPresent(it ->
                    it.entries().forEach(entry -> times.put(entry.lsn(), TrailEntry.timeOf(entry, EntryDetails.NONE))));
            from = slice.map(LogSlice::next).orElse(last.next());
        }
        return times;
    }

    /** After a failed read the shard may be on other nodes, or gone. */
    private LogPage stored(Lsn from) {
        if (mayHaveMoved || client.isEmpty()) {
            close();
            client = Optional.of(clients.apply(mayHaveMoved ? admin.find(shard.shard()) : shard));
        }
        mayHaveMoved = true;
        LogPage page = LogPage.decode(client.get()
                .shard(shard.shard())
                .queryAndWait(LogQuery.read(from).encode(), ReadConsistency.LINEARIZABLE, ReadPreference.PRIMARY)
                .value());
        mayHaveMoved = false;
        return page;
    }

    @Override
    public void close() {
        client.ifPresent(QuorateClient::close);
    }
}
