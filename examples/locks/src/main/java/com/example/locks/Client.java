package com.example.locks;

import static java.lang.Integer.parseInt;
import static java.lang.Long.parseLong;

import io.quorate.statemachine.client.QuorateClient;
import io.quorate.tables.Refusal;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;

/** Sends the request in its arguments, and prints the result. */
public final class Client {
    private Client() {}

    public static void main(String[] args) {
        Locks.Call<?> request = switch (args[0]) {
            case "acquire" -> new Locks.Acquire(args[1], args[2], parseInt(args[3]));
            case "release" -> new Locks.Release(args[1], parseLong(args[2]));
            case "holder" -> new Locks.Holder(args[1]);
            case "renew" -> new Locks.Renew(args[1], parseLong(args[2]), parseInt(args[3]));
            default -> throw new IllegalArgumentException("unknown request: " + args[0]);
        };
        String[] nodes = System.getenv("QUORATE_SERVER").split(",");
        try (QuorateClient client = QuorateClient.of(nodes)) {
            TableClient locks = TableClient.of(Locks.SCHEMA, client.shard(new ShardId("locks")));
            System.out.println(locks.call(request));
        } catch (Refusal refusal) {
            System.out.println("refused: " + refusal.getMessage());
        }
    }
}
