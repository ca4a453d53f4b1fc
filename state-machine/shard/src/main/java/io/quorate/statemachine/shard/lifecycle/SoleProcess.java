package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.shard.peer.GrpcPeerCalls;
import io.quorate.statemachine.shard.peer.IdentityWatch;
import io.quorate.statemachine.shard.peer.PeerMessage;
import io.quorate.statemachine.shard.period.Periods;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sees to it that this process takes part in its shards only as long as no other is known to run as the same peer: refuses the start,
 * or closes all shards for good. How that is known: {@link IdentityWatch} and {@link AddressExchange}. Thread-safe.
 */
final class SoleProcess implements AddressExchange.Owner {
    private static final Logger log = LoggerFactory.getLogger(SoleProcess.class);
    /** Between two greetings of all members. */
    private static final long GREET_SECONDS = 2;
    /** At a start; who does not answer by then holds up nobody. */
    private static final Duration GREETING = Duration.ofSeconds(1);

    private final HostSettings config;
    private final PeerId self;
    private final RecoveryFile recovery;
    private final ShardLives lives;
    private final GrpcPeerCalls peers;
    private final IdentityWatch identity;
    private final AddressBook addresses;
    private final ThreadOwner threads;
    private final NodeAuthority authority;
    private final Optional<AddressExchange> exchange;
    private List<String> pinged = List.of();
    private CompletableFuture<Void> preparing = CompletableFuture.completedFuture(null);

    /** Why this process takes part in nothing, if so. */
    private volatile Optional<String> refusal = Optional.empty();
    /** Opens when a refused process has set its replicas aside, or need not. */
    private final CountDownLatch refusalHandled = new CountDownLatch(1);

    SoleProcess(
            HostResources host,
            RecoveryFile recovery,
            ShardLives lives,
            Optional<AddressExchange.Settings> advertised,
            PeerTransport transport,
            NodeAuthority authority) {
        this.authority = authority;
        this.config = host.settings();
        this.self = host.self();
        this.recovery = recovery;
        this.lives = lives;
        this.peers = host.peers();
        this.identity = new IdentityWatch(self, new SecureRandom().nextLong(), this::survivingMembers, peers);
        this.addresses = host.addresses();
        this.threads = host.executors().threads();
        this.exchange = advertised.map(settings ->
                new AddressExchange(self, settings, config.dataDirectory(), addresses, transport, this, threads));
    }

    Optional<AddressExchange> exchange() {
        return exchange;
    }

    /**
     * Pings the members on another thread, so that the code for calls is loaded while the disk is checked. The answers are not used, because
     * {@link #check} must ask as late as it can.
     */
    void prepare() {
        pinged = survivingMembers().stream().map(Peer::address).distinct().toList();
        preparing = CompletableFuture.runAsync(
                () -> pinged.forEach(peers::stays),
                work -> threads.task(self.node() + "-first-ping", Stop.INTERRUPT, work)
                        .start());
    }

    /**
     * To be called before this process takes part in anything.
     *
     * @throws DataDirectoryException if another process runs as this peer
     */
    void check() throws IOException {
        preparing.exceptionally(unusable -> null).join();
        pinged.forEach(peers::renew); // A member may have started since its ping failed.
        long now = config.wallClock().millis();
        CompletableFuture<Optional<String>> objection =
                exchange.isPresent() ? exchange.get().open(now) : CompletableFuture.completedFuture(Optional.empty());
        CompletableFuture<Void> informed = exchange.isPresent()
                ? authority.open(exchange.get().contacts())
                : CompletableFuture.completedFuture(null);
        try {
            Optional<String> refused = recovery.lost().contains(self)
                    ? Optional.of(identity.declaredLost())
                    : identity.checkAlone(GREETING)
                            .or(objection::join)
                            .or(() -> informed.thenApply(asked -> lostByFacts()).join());
            if (refused.isPresent()) {
                rememberIfLost(refused.get());
                setAsideIfLost();
                throw new DataDirectoryException(
                        DataDirectoryException.Problem.IN_USE, config.dataDirectory() + ": " + refused.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the members were greeted");
        }
        if (exchange.isPresent()) {
            exchange.get().claim(now);
        }
        peers.retain(Set.of()); // nobody waits later for the back-off of a connection that failed now
    }

    /** Of all shards here: as their configurations say, or as they were opened where there is none yet. */
    @Override
    public Collection<Peer> members() {
        Set<Peer> members = lives.served().orderedMembers(replica -> {
            List<Peer> configured = replica.group().peers();
            return addresses.locate(configured.isEmpty() ? replica.descriptor().peers() : configured);
        });
        lives.withoutOrderedReplica().forEach(descriptor -> members.addAll(addresses.locate(descriptor.peers())));
        lives.served()
                .multiMaster()
                .forEach(replica -> members.addAll(replica.status().peers()));
        return members;
    }

    /** Returns the addresses of the members, and of all other known nodes. */
    List<String> contacts() {
        return Stream.concat(members().stream().map(Peer::address), addresses.addresses().stream())
                .distinct()
                .toList();
    }

    /** A lost peer is not greeted: after a recovery of its own, it would answer that this node is the lost one. */
    private Collection<Peer> survivingMembers() {
        return members().stream().filter(member -> !isLost(member.id())).toList();
    }

    @Override
    public boolean isLost(PeerId peer) {
        return authority.facts().lost().contains(peer);
    }

    /** Greets the members of all shards here every few seconds from now on. */
    void start(ScheduledExecutorService scheduler, Periods periods) {
        String greeting = "[" + self + "] the greeting of the members of its shards";
        PeriodicWork.onSharedInstants(scheduler, greeting, this::greet, () -> TimeUnit.SECONDS.toMillis(GREET_SECONDS));
        exchange.ifPresent(addresses -> addresses.start(periods));
    }

    private Optional<String> lostByFacts() {
        return authority.facts().lost().contains(self) ? Optional.of(identity.declaredLost()) : Optional.empty();
    }

    @Override
    public void tick(List<String> former) {
        authority.exchange().tick(former);
    }

    @Override
    public void round(Set<String> contacts) {
        authority.round(contacts);
        lostByFacts().ifPresent(this::refuse);
    }

    private void greet() {
        peers.forgetFailures();
        identity.greetAll(why -> {
            if (!isRefused()) { // The answer may arrive on an event loop, and a refusal writes files.
                threads.task(self.node() + "-refusal", Stop.FINISH, () -> refuse(why))
                        .start();
            }
        });
    }

    /** Called by a thread of the transport. Whoever opens a group asks {@link #checkNotRefused} before and after. */
    @Override
    public void refuse(String why) {
        synchronized (this) {
            if (refusal.isPresent()) {
                return;
            }
            refusal = Optional.of(why);
        }
        log.error("[{}] {}", self, why);
        Collection<ServedReplicas.Served> all = lives.served().all();
        all.forEach(hosted -> hosted.shard().refuse(why));
        lives.served().multiMaster().forEach(replica -> replica.health().refuse(why));
        ClosingGroups.begin(
                threads,
                lives.served().replicas().stream()
                        .map(replica -> (Runnable) () -> close(replica.descriptor()))
                        .toList());
        rememberIfLost(why);
        ClosingGroups.begin(threads, List.of(this::setAsideIfLost))
                .whenComplete((done, failure) -> refusalHandled.countDown());
    }

    void awaitSetAside() throws InterruptedException {
        if (lossNotice().isPresent()) {
            refusalHandled.await();
        }
    }

    private void setAsideIfLost() {
        try {
            if (recovery.lost().contains(self)) {
                lives.setAsideAll(
                        "its node was declared lost, so the cluster may lack its last writes before the recovery, and lacks all writes after the recovery");
            }
        } catch (IOException e) {
            log.error("[{}] keep this data directory; the next start tries again to set its replicas aside", self, e);
        }
    }

    /** Keeps a lost peer out of service after a restart, when it may reach no survivor. */
    private void rememberIfLost(String why) {
        try {
            if (why.equals(identity.declaredLost())) {
                recovery.write(Set.of(self), "");
            }
        } catch (IOException e) {
            log.error("[{}] cannot record that it was declared lost", self, e);
        }
    }

    Optional<String> lossNotice() {
        return refusal.filter(identity.declaredLost()::equals);
    }

    Set<String> silentAddresses() {
        Set<String> silent = new HashSet<>(identity.silent());
        silent.addAll(authority.exchange().silent());
        return silent;
    }

    RecoveryFile recovery() {
        return recovery;
    }

    CompletableFuture<Boolean> answers(Peer peer) {
        return identity.answers(peer);
    }

    private void close(ShardDescriptor shard) {
        try {
            lives.engine(shard).close(shard.groupId());
        } catch (IOException e) {
            log.error("[{}/{}] cannot be closed; stop this process", self, shard.shard(), e);
        }
    }

    @Override
    public boolean isRefused() {
        return refusal.isPresent();
    }

    /** @throws IOException if this process takes part in nothing any more; says why */
    void checkNotRefused() throws IOException {
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }

    /** Answers a greeting, or who asks who is here. */
    CompletableFuture<long[]> answer(PeerMessage.Call call) {
        return GrpcPeerCalls.present(identity, call)
                .thenApply(answer -> GrpcPeerCalls.refuseLost(recovery.lost(), call, answer));
    }
}
