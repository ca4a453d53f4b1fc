package com.example.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.tests.junit.QuorateCluster;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class BankTest {
    @RegisterExtension
    static final QuorateCluster CLUSTER =
            QuorateCluster.of(node -> node.application(Bank::new).initialShard("accounts", "bank"));

    @Test
    void theBankIsFitForReplication() {
        ApplicationCheck.of(
                        Bank::new, random -> Bytes.utf8("a".repeat(random.nextInt(3)) + " " + random.nextInt(-9, 9)))
                .histories(8, 50)
                .check();
    }

    @Test
    void aBalanceSurvivesARestartOfAllNodes() {
        ShardId shard = new ShardId("accounts");
        ShardClient accounts = CLUSTER.client().shard(shard);
        assertEquals("10", BankService.answer(accounts, "ann 10"));
        CLUSTER.admin().typed().checkpoint(shard);
        assertEquals("7", BankService.answer(accounts, "ann -3"));

        CLUSTER.names().forEach(CLUSTER::restart);

        assertEquals("insufficient funds", BankService.answer(accounts, "ann -8"));
        assertEquals("7", BankService.answer(accounts, "ann"));
    }
}
