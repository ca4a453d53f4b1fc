package io.quorate.statemachine.shard.address;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.retry.Backoff;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's {@link AddressBook} current by exchanging tables with the other nodes. A node accepts a peer's new address only after it
 * has asked at the old one, and the peer did not answer there; so a disk image cannot displace an original that runs. A process whose own
 * claim is superseded must stop, because another copy of its directory has taken part since.
 *
 * <p>A request is the caller's {@link AddressTable}, or empty if the caller only asks. The answer is the receiver's table. The transport
 * refuses other clusters. Thread-safe; from {@link #start} on, a thread of its own owns the state.
 */
public final class AddressExchange implements AutoCloseable {
    /** The protocol's name on the node's transport. */
    public static final String PROTOCOL = "addresses";

    static final String FILE = "ADDRESSES";
    static final Backoff RETRY_TICKS = new Backoff(1, 8);
    static final int REFRESH_TICKS = 30;

    private static final Logger log = LoggerFactory.getLogger(AddressExchange.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /** How long silent nodes delay an ordinary start. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(1);

    /** The same at a new address, where missing the original costs more. */
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_QUEUED_TABLES = 256;

    /**
     * How a node and the others find each other.
     *
     * @param advertised where the others reach this node
     * @param seeds where this node looks for them, besides the addresses that it knows
     */
    public record Settings(String advertised, List<String> seeds) {
        public Settings {
            NodeAddress.checkAdvertised(advertised);
            seeds = List.copyOf(seeds);
            seeds.forEach(NodeAddress::parse);
        }
    }

    /** The node that runs the exchange. */
    public interface Owner {
        /** Returns the members of the node's shards. */
        Collection<Peer> members();

        /** Stops the node from taking part in any shard. */
        void refuse(String why);

        boolean isRefused();

        /** Returns true if a recovery has declared the peer lost. Its table is ignored, because it may list survivors as removed. */
        default boolean isLost(PeerId peer) {
            return false;
        }

        /** Runs at each tick on the exchange's thread, with the last addresses of the removed nodes. */
        default void tick(List<String> former) {}

        /** Runs in each round on the exchange's thread, with the addresses of all other known nodes. */
        default void round(Set<String> contacts) {}
    }

    private final PeerId self;
    private final Settings settings;
    private final Path file;
    private final AddressBook book;
    private final PeerTransport transport;
    private final Owner owner;
    private final ScheduledExecutorService thread;
    private final Spread<String> spread = new Spread<>(RETRY_TICKS, REFRESH_TICKS);
    private final Semaphore queue = new Semaphore(MAX_QUEUED_TABLES);

    /** The claims whose peers are being asked for at their old addresses. */
    private final Set<AddressClaim> checking = new HashSet<>();

    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean started;
    private volatile AddressClaim own;
    private Map<PeerId, String> registered = Map.of();
    private long storedRevision = -1;
    private boolean storeFails;
    private long ticks;

    /** Creates an exchange whose thread belongs to a host. */
    public AddressExchange(
            PeerId self,
            Settings settings,
            Path directory,
            AddressBook book,
            PeerTransport transport,
            Owner owner,
            ThreadOwner threads) {
        this.self = self;
        this.settings = settings;
        this.file = directory.resolve(FILE);
        this.book = book;
        this.transport = transport;
        this.owner = owner;
        this.thread = threads.timer(self.node() + "-addresses", Stop.FINISH);
    }

    /**
     * Reads the stored book, and asks the known nodes about this one. Call it before the node listens.
     *
     * @return completes within seconds, with the reason why this process must not run, if there is one
     */
    public CompletableFuture<Optional<String>> open(long nowMillis) throws IOException {
        Optional<AddressTable> stored = AddressTable.read(file, self);
        // The book is still empty, so these are the recorded addresses. A restart may have interrupted a move from one
        // of them.
        book.setMoving(owner.members().stream()
                .anyMatch(
                        member -> member.id().equals(self) && !member.address().equals(settings.advertised())));
        own = stored.map(AddressTable::own)
                .orElseGet(
                        () -> new AddressClaim(self, recorded().getOrDefault(self, settings.advertised()), nowMillis));
        book.accept(own);
        stored.ifPresent(table -> {
            table.others().forEach(book::accept);
            storedRevision = book.revision();
        });
        CompletableFuture<Optional<String>> objection = new CompletableFuture<>();
        Duration timeout = hasMoved() ? MOVE_TIMEOUT : START_TIMEOUT;
        CompletableFuture<?>[] answers = contacts().stream()
                .map(address -> call(address, Bytes.EMPTY, timeout).thenAccept(table -> {
                    Optional<String> why =
                            table.own().peer().equals(self) ? Optional.of(twinAt(address)) : objectionIn(table);
                    why.ifPresent(found -> objection.complete(why));
                }))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(answers).whenComplete((all, silent) -> objection.complete(Optional.empty()));
        return objection;
    }

    private boolean hasMoved() {
        return !own.address().equals(settings.advertised());
    }

    /** Takes the advertised address. A move is on the disk before any other node hears of it. */
    public void claim(long nowMillis) throws IOException {
        if (hasMoved()) {
            AddressClaim moved = own.movedTo(settings.advertised(), nowMillis);
            book.tableOf(moved).write(file);
            log.info("[{}] has moved from {} to {}", self, own.address(), moved.address());
            own = moved;
            book.setMoving(true);
            book.accept(moved);
            storedRevision = book.revision();
        }
        transport.serve(new Inbox());
    }

    /** Begins to call the other nodes, once this one listens. */
    public void start() {
        start(Periods.REAL);
    }

    public void start(Periods periods) {
        started = true;
        execute(this::exchange);
        PeriodicWork.start(
                thread,
                "[" + self + "] the exchange of addresses",
                () -> {
                    ticks++;
                    owner.tick(formerContacts());
                    exchange();
                },
                periods.addressTick().toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Takes the metadata's nodes, which may share no shard with this one, and the removed peers, which need not be called again. */
    public void setRegistered(Map<PeerId, String> nodes, Set<PeerId> removed) {
        execute(() -> {
            registered = nodes;
            removed.forEach(
                    peer -> book.claimOf(peer).map(AddressClaim::removed).ifPresent(book::accept));
            exchange();
        });
    }

    /**
     * Sends this node's table to a node that has just joined. Until it has one, that node knows no other, and could not announce a move.
     *
     * @return completes within seconds, also if the node does not answer; the rounds then reach it later
     */
    public CompletableFuture<Void> introduce(String address) {
        if (!started || address.equals(settings.advertised())) {
            return CompletableFuture.completedFuture(null);
        }
        return tell(address).handle((confirmed, silent) -> null);
    }

    private Map<PeerId, String> recorded() {
        Map<PeerId, String> recorded = new HashMap<>(registered);
        owner.members().forEach(member -> recorded.put(member.id(), member.address()));
        return recorded;
    }

    /** Has a round begin soon, unless the exchange has not started. */
    public void wake() {
        if (started && woken.compareAndSet(false, true)) {
            execute(() -> {
                woken.set(false);
                exchange();
            });
        }
    }

    private List<String> formerContacts() {
        return book.tableOf(own).others().stream()
                .filter(AddressClaim::isRemoved)
                .map(AddressClaim::address)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the addresses of all other known nodes. Other threads may call it only between {@link #open} and {@link #start}. */
    public Set<String> contacts() {
        Set<String> addresses = new TreeSet<>(settings.seeds());
        addresses.add(own.address());
        addresses.addAll(registered.values());
        owner.members().forEach(member -> addresses.add(book.locate(member).address()));
        book.tableOf(own).others().stream()
                .filter(claim -> !claim.isRemoved())
                .forEach(claim -> addresses.add(claim.address()));
        addresses.remove(settings.advertised());
        return addresses;
    }

    private void exchange() {
        if (owner.isRefused()) {
            return;
        }
        Set<String> contacts = contacts();
        owner.round(contacts);
        store();
        spread.round(ticks, contacts, book.revision(), this::tell);
    }

    /** Completes with whether the node there has this node's address. */
    private CompletableFuture<Boolean> tell(String address) {
        return call(address, book.tableOf(own).encode(), CALL_TIMEOUT).thenApply(table -> {
            execute(() -> answered(address, table));
            return table.others().contains(own);
        });
    }

    private CompletableFuture<AddressTable> call(String address, Bytes request, Duration timeout) {
        return transport.call(address, request, timeout).thenApply(AddressTable::decode);
    }

    private void answered(String address, AddressTable table) {
        Optional<String> objection = own.supersedes(table.own()) ? Optional.of(twinAt(address)) : objectionIn(table);
        objection.ifPresentOrElse(owner::refuse, () -> learn(table));
    }

    private String twinAt(String address) {
        return "another process runs as peer " + self + ": it answers at " + address
                + ". One of the two data directories is a copy, and both would vote in one name. Start the copy with an"
                + " empty data directory, as a new peer";
    }

    private Optional<String> objectionIn(AddressTable table) {
        return table.others().stream()
                .filter(claim -> claim.supersedes(own))
                .findFirst()
                .map(claim -> "peer " + self + " has moved to " + claim.address()
                        + " with another copy of this data directory, as "
                        + table.own().peer().node()
                        + " reports. This copy lacks the votes and entries since then, and takes no"
                        + " part. Use the other copy, or start this node with an empty data directory, as a new peer");
    }

    private void learn(AddressTable table) {
        if (owner.isLost(table.own().peer())) {
            return;
        }
        if (table.others().contains(own)) {
            book.setMoving(false);
        }
        List<AddressClaim> news = Stream.concat(Stream.of(table.own()), table.others().stream())
                .filter(claim -> !claim.peer().equals(self) && book.isNews(claim))
                .toList();
        Map<PeerId, String> recorded = news.isEmpty() ? Map.of() : recorded();
        for (AddressClaim claim : news) {
            String old = book.addressOf(claim.peer(), recorded.getOrDefault(claim.peer(), claim.address()));
            if (claim.isRemoved() || old.equals(claim.address())) {
                book.accept(claim);
            } else if (checking.add(claim)) {
                call(old, Bytes.EMPTY, CALL_TIMEOUT)
                        .whenComplete((there, failure) ->
                                execute(() -> checked(claim, old, failure == null && isTwin(there.own(), claim))));
            }
        }
        store();
    }

    /** A process that answers at both addresses gives the same claim at each. */
    private static boolean isTwin(AddressClaim there, AddressClaim claim) {
        return there.peer().equals(claim.peer()) && !there.address().equals(claim.address());
    }

    private void checked(AddressClaim claim, String old, boolean stillThere) {
        checking.remove(claim);
        if (stillThere) {
            log.warn(
                    "[{}] ignores a second process of {} at {}: the first answers at {}",
                    self,
                    claim.peer(),
                    claim.address(),
                    old);
        } else if (book.accept(claim)) {
            log.info("[{}] {} has moved from {} to {}", self, claim.peer(), old, claim.address());
            exchange();
        }
    }

    private void store() {
        if (storedRevision == book.revision()) {
            return;
        }
        try {
            book.tableOf(own).write(file);
            storedRevision = book.revision();
            storeFails = false;
        } catch (IOException e) {
            if (!storeFails) {
                log.warn("[{}] cannot write {}, and tries again every second: {}", self, file, e.toString());
            }
            storeFails = true;
        }
    }

    private void execute(Runnable task) {
        try {
            CompletableFuture.runAsync(task, thread).exceptionally(failure -> {
                log.error("[{}] the exchange of addresses failed; it is tried again", self, failure);
                return null;
            });
        } catch (RejectedExecutionException closed) {
            log.debug("[{}] the exchange of addresses is closed", self);
        }
    }

    /** Answers on the transport's threads, so that a node with a stalled disk still counts as being at its address. */
    private final class Inbox implements PeerTransport.Receiver {
        @Override
        public void receive(Bytes message) {
            throw new UnsupportedOperationException("addresses are exchanged by calls only");
        }

        @Override
        public CompletableFuture<Bytes> answer(Bytes request) {
            if (owner.isRefused()) {
                return CompletableFuture.failedFuture(new IOException("this process does not speak for " + self));
            }
            if (request.length() > 0) {
                AddressTable table = AddressTable.decode(request);
                if (queue.tryAcquire()) {
                    execute(() -> {
                        queue.release();
                        learn(table);
                    });
                }
            }
            return CompletableFuture.completedFuture(book.tableOf(own).encode());
        }
    }

    /** Waits a few seconds for a write in progress, because the directory's lock is released next. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            thread.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
