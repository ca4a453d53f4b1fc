package com.example.bank;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/**
 * Moves money between the accounts ann and zoe of examples/bank until its standard input ends, and takes the nodes' addresses. After each
 * round it prints what zoe has gained, once all messages have arrived. It watches her balance throughout, and ends when that shows
 * the last gain. The first failure ends it with an error.
 */
public final class Teller {
    public static void main(String[] args) throws Exception {
        CompletableFuture<Void> stop = CompletableFuture.runAsync(() -> new Scanner(System.in).hasNext());
        try (QuorateClient client = QuorateClient.create(ClientConfig.of(args[0].split(",")).withTimeout(Duration.ofMinutes(2)))) {
            TableClient bank = TableClient.of(Bank.SCHEMA, Router.open(client, "bank"));
            try (Watch<Long> balance = bank.watch(new Bank.Balance("zoe"))) {
                transfer(bank, balance, stop);
            }
        }
    }

    private static void transfer(TableClient bank, Watch<Long> balance, CompletableFuture<Void> stop) throws InterruptedException {
        long opening = balance.next();
        long seen = opening;
        long gained = 0;
        for (int round = 0; !stop.isDone(); round++) {
            // The amounts vary, so that a repeated message does not hide a lost one.
            bank.call(new Bank.Transfer("ann", "zoe", 1 + round % 97));
            bank.call(new Bank.Transfer("zoe", "ann", 1 + round % 89));
            bank.call(new Bank.Transfer("ann", "unknown", 1 + round % 83)); // The other shard pays it back.
            gained += round % 97 - round % 89;
            System.out.println(gained);
            Thread.sleep(50);
            seen = balance.next(Duration.ofMillis(1)).orElse(seen);
        }
        while (seen != opening + gained) {
            seen = balance.next(Duration.ofMinutes(2)).orElseThrow();
        }
    }
}
