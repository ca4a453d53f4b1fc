package io.quorate.statemachine.shard.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.hosted.ShardShipping.Receiver;
import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Membership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges on a network in memory, with a clock that stands still. */
class AddressExchangeTest {
    private static final Peer A = new Peer(PeerId.parse("a.0000000000000001"), "a:1", Role.VOTER);
    private static final Peer B = new Peer(PeerId.parse("b.0000000000000002"), "b:1", Role.VOTER);
    private static final Peer C = new Peer(PeerId.parse("c.0000000000000003"), "c:1", Role.VOTER);

    @TempDir
    private Path directory;

    private final Map<String, Host> listening = new ConcurrentHashMap<>();
    private final List<Host> all = new ArrayList<>();
    private final Set<String> cuts = ConcurrentHashMap.newKeySet();
    private final List<String> questions = new CopyOnWriteArrayList<>();

    private final class Host implements PeerTransport, AddressExchange.Owner {
        private final AddressBook book = new AddressBook();
        private final String address;
        private final boolean member;
        private final AddressExchange exchange;
        private volatile Receiver receiver;
        private volatile Optional<String> refusal;

        Host(Peer peer, String disk, String address, String... seeds) throws IOException {
            this.address = address;
            this.member = List.of(A, B, C).contains(peer);
            Path data = Files.createDirectories(directory.resolve(disk));
            exchange = new AddressExchange(
                    peer.id(),
                    new AddressExchange.Settings(address, List.of(seeds)),
                    data,
                    book,
                    this,
                    this,
                    new ThreadOwner());
            all.add(this);
            refusal = exchange.open(0).join();
            if (refusal.isEmpty()) {
                exchange.claim(0);
                listening.put(address, this);
                exchange.start();
            }
        }

        void stop() {
            listening.remove(address, this);
            exchange.close();
        }

        void awaitAt(Peer peer, String wanted) {
            eventually(() -> assertThat(book.addressOf(peer.id(), "unknown")).isEqualTo(wanted));
        }

        @Override
        public void serve(Receiver next) {
            receiver = next;
        }

        @Override
        public boolean send(String to, Bytes message) {
            throw new AssertionError("the exchange only calls");
        }

        @Override
        public CompletableFuture<Bytes> call(String to, Bytes request, Duration timeout) {
            if (request.length() == 0) {
                questions.add(address + ">" + to);
            }
            Host there = listening.get(to);
            return there == null || cuts.contains(address + ">" + to)
                    ? CompletableFuture.failedFuture(new IOException("unreachable"))
                    : there.receiver.answer(request);
        }

        @Override
        public Collection<Peer> members() {
            return member ? List.of(A, B, C) : List.of();
        }

        @Override
        public void refuse(String why) {
            refusal = Optional.of(why);
        }

        @Override
        public boolean isRefused() {
            return refusal.isPresent();
        }
    }

    private static void eventually(ThrowingRunnable check) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(check);
    }

    @AfterEach
    void stopAll() {
        all.forEach(Host::stop);
    }

    @Test
    void oneNodeWithSeedsIntroducesTheOthersAndTheyRememberIt() throws IOException {
        Host a = new Host(A, "a", "a:2");
        Host b = new Host(B, "b", "b:2");
        new Host(C, "c", "c:2", "a:2", "b:2", "c:2");
        a.awaitAt(B, "b:2");
        b.awaitAt(A, "a:2");

        stopAll();
        assertThat(new Host(A, "a", "a:2").book.locate(B).address()).isEqualTo("b:2");
    }

    @Test
    void aNodeReturnsToItsFirstAddress() throws IOException {
        Host a = new Host(A, "a", "a:1");
        for (String address : List.of("b:1", "b:2", "b:1")) {
            Host b = new Host(B, "b", address);
            a.awaitAt(B, address);
            b.stop();
        }
        assertThat(a.book.accept(new AddressClaim(B.id(), "b:2", 1)))
                .as("a late rumour")
                .isFalse();
    }

    @Test
    void aNodeWithoutShardsCanMoveRightAfterItsIntroduction() throws IOException {
        Peer spare = new Peer(PeerId.parse("d.0000000000000004"), "d:1", Role.VOTER);
        Host a = new Host(A, "a", "a:1");
        Host joined = new Host(spare, "d", "d:1");

        a.exchange.introduce("d:1").join();
        joined.stop();
        new Host(spare, "d", "d:2");

        a.awaitAt(spare, "d:2");
    }

    @Test
    void anImageThatReachesItsOriginalIsRefusedAndStoresNoMove() throws IOException {
        new Host(B, "b", "b:1");
        assertThat(new Host(B, "image", "b:2").refusal.orElseThrow()).contains("answers at b:1");
        assertThat(directory.resolve("image")).isEmptyDirectory();
    }

    @Test
    void anImageIsIgnoredByANodeThatReachesTheOriginal() throws IOException {
        Host a = new Host(A, "a", "a:1");
        Host original = new Host(B, "b", "b:1");
        a.awaitAt(B, "b:1");
        cuts.add("b:2>b:1");
        questions.clear();

        new Host(B, "image", "b:2");

        eventually(() -> assertThat(Collections.frequency(questions, "a:1>b:1")).isGreaterThan(1));
        assertThat(a.book.locate(B)).isEqualTo(B);
        assertThat(original.refusal).isEmpty();
    }

    @Test
    void anOriginalThatWasCutOffDuringTheMoveStopsAndCannotStartAnywhere() throws IOException {
        cuts.addAll(List.of("a:1>b:1", "b:1>a:1", "b:2>b:1"));
        Host a = new Host(A, "a", "a:1");
        Host original = new Host(B, "b", "b:1");
        Host image = new Host(B, "image", "b:2");
        a.awaitAt(B, "b:2");
        image.stop();

        cuts.clear();

        eventually(() -> assertThat(original.refusal).isPresent());
        original.stop();
        for (String address : List.of("b:1", "b:2", "b:3")) {
            assertThat(new Host(B, "b", address).refusal.orElseThrow()).contains("has moved to b:2");
        }
    }

    @Test
    void aRemovalSpreadsAndNoLaterClaimUndoesIt() throws IOException {
        Host a = new Host(A, "a", "a:1");
        Host b = new Host(B, "b", "b:1");
        new Host(C, "c", "c:1");
        a.awaitAt(C, "c:1");

        a.exchange.setRegistered(Map.of(), Set.of(C.id()));

        eventually(() -> assertThat(b.book.claimOf(C.id()).filter(AddressClaim::isRemoved))
                .isPresent());
        assertThat(b.book.isNews(new AddressClaim(C.id(), "c:2", 99))).isFalse();
    }

    @Test
    void theStoredFormatIsPinnedAndDamageToAnyByteIsNamed() throws IOException {
        AddressTable table = new AddressTable(
                new AddressClaim(A.id(), "a:1", 7), List.of(new AddressClaim(B.id(), "b:2", 8).removed()));
        byte[] stored = table.encode().toArray();
        assertThat(HexFormat.of().formatHex(stored))
                .isEqualTo("514144520124612e3030303030303030303030303030303106613a310000000000000007"
                        + "0224622e3030303030303030303030303030303206623a327fffffffffffffff26dd518b");
        Path file = Files.write(directory.resolve(AddressExchange.FILE), stored);
        assertThat(AddressTable.read(file, A.id())).contains(table);
        assertThatThrownBy(() -> AddressTable.read(file, B.id())).hasMessageContaining("belongs to " + A.id());
        for (int i = 0; i < stored.length; i++) {
            byte[] flipped = stored.clone();
            flipped[i] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(stored, i))) {
                Files.write(file, damaged);
                assertThatThrownBy(() -> AddressTable.read(file, A.id()))
                        .isInstanceOf(DataDirectoryException.class)
                        .hasMessageContainingAll(file.toString(), "Delete it");
            }
        }
    }

    @Test
    void aSilentAddressIsCalledLessAndLessOften() {
        Spread<String> spread = new Spread<>(AddressExchange.RETRY_TICKS, AddressExchange.REFRESH_TICKS);
        List<Integer> calls = new ArrayList<>();
        for (int tick = 0; tick < 60; tick++) {
            int now = tick;
            spread.round(now, Set.of("a:1"), 0, address -> {
                calls.add(now);
                return CompletableFuture.completedFuture(now > 20);
            });
        }
        assertThat(calls).containsExactly(0, 1, 3, 7, 15, 23, 53);
    }

    @Test
    void everyChangeOfMembersIsTranslated() {
        assertThat(RecordedMembership.class.getMethods())
                .noneMatch(method -> method.getDeclaringClass() == Membership.class);
    }
}
