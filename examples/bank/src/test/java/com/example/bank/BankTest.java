package com.example.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.bank.Bank.Balance;
import com.example.bank.Bank.Open;
import com.example.bank.Bank.Total;
import com.example.bank.Bank.Transfer;
import io.quorate.tables.TableClient;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.ShardDriver;
import java.util.List;
import org.junit.jupiter.api.Test;

class BankTest {
    @Test
    void moneyCrossesShardsOrIsPaidBack() {
        try (ShardDriver shards = ShardDriver.of(Bank::new)) {
            TableClient bank = TableClient.of(Bank.SCHEMA, shards.route());
            bank.call(new Open("ann", 100));
            bank.call(new Open("zoe", 0));
            shards.splitAt("m");

            bank.call(new Transfer("ann", "zoe", 30));
            bank.call(new Transfer("ann", "yan", 20));
            assertEquals(50, bank.call(new Total()));

            assertEquals(List.of(), shards.deliverMessages());
            assertEquals(70, bank.call(new Balance("ann")));
            assertEquals(30, bank.call(new Balance("zoe")));
        }
    }

    @Test
    void replicasAgree() {
        ApplicationCheck.of(Bank::new, random -> {
                    String name = "account " + random.nextInt(6);
                    return Bank.SCHEMA.encode(
                            random.nextInt(4) == 0
                                    ? new Open(name, 100)
                                    : new Transfer(name, "account " + random.nextInt(8), random.nextInt(30)));
                })
                .queries(random -> Bank.SCHEMA.encode(new Total()))
                .check();
    }
}
