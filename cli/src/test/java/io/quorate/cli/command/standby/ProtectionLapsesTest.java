package io.quorate.cli.command.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.store.hosted.ShardShipping;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.ship.ShipRequest;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary on node a and its standby on node b go through changes that must not end their protection unnoticed. */
@Tag("integration")
class ProtectionLapsesTest {
    private final List<String> addresses = LocalCluster.freeAddresses(3);
    private final String atA = " --server " + addresses.get(0);
    private final String atB = " --server " + addresses.get(1);

    @TempDir
    private Path directory;

    private LocalCluster nodes;

    @BeforeEach
    void attachAStandby() throws IOException {
        nodes = LocalCluster.daemons(directory, "drain: 1ms").askingFirstNode();
        nodes.startAt("a", addresses.get(0));
        nodes.startAt("b", addresses.get(1));
        nodes.run("init --voters 1" + atA);
        nodes.run("init --voters 1" + atB);
        nodes.run("shards create s --replicas 1" + atA);
        nodes.run("standby create s --replicas 1 --consensus paxos" + atB);
        nodes.run("standby attach s " + addresses.get(1) + atA);
        ship("first", atA, atB);
    }

    @AfterEach
    void stopNodes() throws IOException {
        nodes.close();
    }

    @Test
    void aRecreatedStandbyIsNotPromotedBesideAPrimaryThatHoldsLeases() throws IOException {
        nodes.startAt("c", addresses.get(2));
        nodes.run("init --voters 1 --server " + addresses.get(2));
        nodes.run("shards create arbiter --replicas 1 --server " + addresses.get(2));
        String set = "standby arbiter set s " + addresses.get(2) + " --promote-after 10m" + atA;
        nodes.run(set);

        nodes.run("shards remove s --yes" + atB);
        nodes.run("standby create s --replicas 1" + atB);
        ship("second", atA, atB);

        CommandRun promotion = nodes.attempt("standby promote s --yes" + atB);
        assertThat(promotion.status()).as("%s", promotion).isNotZero();
        assertThat(promotion.err()).contains("has lost its arbiter");
        awaitDegraded("its arbiter has a problem", atA);
        awaitDegraded("has lost its arbiter", atB);
        nodes.run(set);
        nodes.eventually("status" + atA);
        nodes.eventually("status" + atB);
    }

    @Test
    void aStandbyThatPromotesItselfReportsAPossibleLoss() throws IOException {
        nodes.startAt("c", addresses.get(2));
        nodes.run("init --voters 1 --server " + addresses.get(2));
        nodes.run("shards create arbiter --replicas 1 --server " + addresses.get(2));
        nodes.run("standby arbiter set s " + addresses.get(2) + " --promote-after 5s" + atA);
        nodes.eventually("status" + atB);

        nodes.stop("a");

        nodes.eventually("kv put s k v" + atB);
        awaitDegraded("this standby promoted itself", atB);
        nodes.run("losses acknowledge " + nodes.run("losses list" + atB).split(" ")[0] + " --yes" + atB);
        nodes.eventually("status" + atB);
    }

    @Test
    void eachSideReportsASilentPeerAfterItsOwnRestart() throws IOException {
        nodes.stop("a");
        nodes.stop("b");
        nodes.startAt("b", addresses.get(1));
        awaitDegraded("has not heard from its primary", atB);

        nodes.stop("b");
        nodes.startAt("a", addresses.get(0));
        awaitDegraded("receives nothing", atA);

        nodes.startAt("b", addresses.get(1));
        nodes.eventually("status" + atA);
        nodes.eventually("status" + atB);
        nodes.run("standby detach s --yes" + atA);
        nodes.stop("b");
        nodes.startAt("b", addresses.get(1));
        nodes.eventually("status" + atB);
    }

    @Test
    void aStandbyWithAPartOfTheStateIsReportedWithoutItsPrimary() throws IOException {
        nodes.run("standby create part --replicas 1" + atB);
        List<ShippedState> parts = new ArrayList<>();
        nodes.replica("a", "s").orElseThrow().shipping().copyState(1, 1 << 20, parts::add);
        LogRecord first = LogRecord.sessionless(EntryKind.STATE, parts.get(0).encode(Compression.NONE));
        ShipRequest request = new ShipRequest(new ShardId("part"), 0, Lsn.ZERO, first);
        ShardShipping standby = nodes.replica("b", "part").orElseThrow().shipping();
        standby.follow(request, LocalCluster.TIMEOUT).join();
        await().atMost(LocalCluster.TIMEOUT).until(() -> standby.standing().copying());

        nodes.stopInOrder("b");
        nodes.startAt("b", addresses.get(1));
        awaitDegraded("has only a part of its primary's state", atB);

        nodes.run("shards remove part --yes" + atB);
        nodes.eventually("status" + atB);
    }

    @Test
    void anArchiveThatASwitchoverEndsIsReportedUntilTheOperatorHasActed() {
        nodes.run("archive start s " + directory.resolve("archive") + atA);
        nodes.run("slots pause s archive" + atA);
        awaitDegraded("archive 'archive' receives nothing", atA);
        ship("second", atA, atB);

        assertThat(nodes.attempt("standby demote s --yes" + atA).err()).contains("its archive at");
        await().atMost(LocalCluster.TIMEOUT).until(() -> applied("a").equals(applied("b")));
        assertThat(nodes.attempt("standby promote s --yes" + atB).err()).contains("its archive at");
        nodes.run("standby attach s " + addresses.get(0) + atB);
        ship("third", atB, atA);
        awaitDegraded("its archive at", atB);
        nodes.run("archive stop s --yes" + atB);
        nodes.eventually("status" + atB);

        awaitDegraded("its archive at", atA);
        nodes.run("archive stop s --yes" + atA);
        nodes.eventually("status" + atA);
    }

    @Test
    void aPrimaryThatIsRecoveredAfterItsStandbyWasPromotedIsFencedAndRejoins() throws IOException {
        nodes.startAt("c", addresses.get(2));
        nodes.run("peers add s " + addresses.get(2) + atA);
        nodes.stop("b");
        nodes.run("kv put s unshipped acknowledged" + atA);
        nodes.stop("c");
        nodes.stop("a");
        nodes.startAt("b", addresses.get(1));
        nodes.run("standby promote s --yes" + atB);
        nodes.startAt("a", addresses.get(0));

        nodes.run("recover --lost c --yes" + atA);

        awaitDegraded("quorate standby rejoin", atA);
        assertThat(nodes.attempt("kv put s k v" + atA).status()).isEqualTo(ExitCode.REFUSED.status());
        nodes.run("standby rejoin s --yes --save " + directory.resolve("saved") + atA);
        assertThat(directory.resolve("saved")).content().contains("\"key\":\"unshipped\",\"value\":\"acknowledged\"");
        nodes.run("standby attach s " + addresses.get(0) + atB);
        ship("second", atB, atA);
        awaitDegraded("s has 1 of its 2 voters", atA);
        nodes.run("peers remove s c" + atA);
        nodes.eventually("status" + atA);
    }

    private Lsn applied(String node) {
        return nodes.replica(node, "s").orElseThrow().status().applied();
    }

    private void ship(String key, String primary, String standby) {
        nodes.run("kv put s " + key + " shipped" + primary);
        nodes.eventually("kv get s " + key + " --consistency eventual" + standby);
    }

    private void awaitDegraded(String finding, String at) {
        await().atMost(LocalCluster.TIMEOUT).untilAsserted(() -> {
            CommandRun status = nodes.attempt("status" + at);
            assertThat(status.out()).contains(finding);
            assertThat(status.status()).isEqualTo(ExitCode.PARTLY.status());
        });
    }
}
