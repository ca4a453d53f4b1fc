package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.logapp.LogPage;
import io.quorate.statemachine.logapp.LogQuery;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.LogSlice;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads the entries that a shard of the application {@code log} stores, or the commands in the leader's log of any other shard. */
public final class LoggedEntries implements LogSource<LogPage.Entry> {
    /** A shorter log under the same name looks like an idle one, so the shard is checked at this period while nothing comes. */
    private static final Duration CHECK_PERIOD = Duration.ofSeconds(1);

    private final ClusterAdmin admin;
    private final ShardDescriptor shard;
    private final Optional<String> slot;
    private final Duration wait;
    private final Function<ShardDescriptor, QuorateClient> clients;
    private Optional<QuorateClient> client = Optional.empty();
    private boolean mayHaveMoved;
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

    @Override
    public Page<LogPage.Entry> after(Lsn position) {
        Lsn from = position.next();
        LogPage page = shard.application().equals(LogApplication.NAME) ? stored(from) : logged(from);
        if (!page.next().equals(from) || System.nanoTime() - checkedNanos >= CHECK_PERIOD.toNanos()) {
            SameShard.require(admin, shard);
            checkedNanos = System.nanoTime();
        }
        List<LogPage.Entry> entries = page.entries();
        if (slot.isPresent() && !entries.isEmpty()) {
            Lsn last = entries.getLast().lsn();
            admin.outcomes(shard.shard(), slot.get(), last, last); // It fails unless the slot is active.
        }
        return new Page<>(entries, new Lsn(page.next().value() - 1));
    }

    private LogPage logged(Lsn from) {
        LogSlice slice = admin.tail(shard.shard(), from, wait);
        return new LogPage(
                slice.entries().stream()
                        .map(entry -> new LogPage.Entry(entry.lsn(), entry.payload()))
                        .toList(),
                slice.next());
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
