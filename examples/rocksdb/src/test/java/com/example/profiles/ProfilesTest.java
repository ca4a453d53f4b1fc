package com.example.profiles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.ShardVerification;
import io.quorate.tests.junit.QuorateCluster;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("integration")
class ProfilesTest {
    private static final ShardId SHARD = new ShardId("users");

    @RegisterExtension
    static final QuorateCluster CLUSTER =
            QuorateCluster.of(node -> node.application(Profiles::new).initialShard("users", "profiles"));

    private static String word(RandomGenerator random) {
        return "a".repeat(random.nextInt(4));
    }

    @Test
    void theProfilesAreFitForReplication() {
        ApplicationCheck.of(Profiles::new, random -> Bytes.utf8(word(random) + "=" + word(random)))
                .queries(random -> Bytes.utf8(word(random)))
                .histories(6, 30)
                .check();
    }

    @Test
    void everyNodeSavesAndOpensItsDatabase() {
        ShardClient users = CLUSTER.client().shard(SHARD);
        for (String command : List.of("ann=likes tea", "bob=likes jam")) {
            append(users, command);
            CLUSTER.admin()
                    .typed()
                    .checkpoint(SHARD)
                    .forEach((node, result) -> assertEquals(Optional.empty(), result.error(), node));
            CLUSTER.names().forEach(CLUSTER::restart);
        }
        append(users, "bob=");

        assertEquals("likes tea", users.queryAndWait(Bytes.utf8("ann")).value().utf8());
        assertEquals("", users.queryAndWait(Bytes.utf8("bob")).value().utf8());
        assertEquals(
                ShardVerification.Result.EQUAL, CLUSTER.admin().verify(SHARD).result());
    }

    private static void append(ShardClient users, String command) {
        assertInstanceOf(
                AppendOutcome.Committed.class,
                users.appendAndWait(Bytes.utf8(command), WriteConcern.ALL, Duration.ofMinutes(1)));
    }
}
