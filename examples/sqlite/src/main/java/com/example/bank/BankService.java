package com.example.bank;

import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadUnavailableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs a node, and answers each line of its input. */
public final class BankService {
    private BankService() {}

    public static void main(String[] args) throws IOException {
        if (args.length != 3) {
            System.err.println("usage: BankService NAME ADDRESS ALL_ADDRESSES_WITH_COMMAS");
            System.exit(2);
        }
        try (QuorateNode node = QuorateNode.builder(args[0], args[1], Path.of("data", args[0]))
                .application(Bank::new)
                .bootstrap(List.of(args[2].split(",")))
                .initialShard("accounts", "bank")
                .start()) {
            node.awaitFormed(Duration.ofHours(1));
            ShardClient accounts = node.client().shard(new ShardId("accounts"));
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(line -> System.out.println(answer(accounts, line.strip())));
        }
    }

    static String answer(ShardClient accounts, String line) {
        if (line.contains(" ")) {
            AppendOutcome outcome = accounts.appendAndWait(Bytes.utf8(line));
            return outcome instanceof AppendOutcome.Committed committed
                    ? committed.result().value().utf8()
                    : outcome.toString();
        }
        try {
            return accounts.queryAndWait(Bytes.utf8(line)).value().utf8();
        } catch (ReadUnavailableException e) {
            return "unavailable: " + e.getMessage();
        }
    }
}
