package io.quorate.bench.tables;

import io.quorate.bench.workload.LedgerOnTables;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.time.Duration;

/** The scripts in {@code bench/tables} put this into a jar, because a node loads only applications that the jar itself defines. */
public final class TableLedger extends TableApplication {
    /** The second version, which adds an index. */
    public static final class Indexed extends TableApplication {
        public Indexed() {
            super(LedgerOnTables.firstVersion()
                    .version(2)
                    .index(LedgerOnTables.BY_BALANCE)
                    .build());
        }

        /** Takes the address of a node and the name of a shard, and prints the number of entries in its index. */
        public static void main(String[] args) throws IOException {
            ClientConfig config = ClientConfig.of(args[0]).withTimeout(Duration.ofMinutes(2));
            try (QuorateClient client = QuorateClient.create(config)) {
                ShardClient shard = client.shard(new ShardId(args[1]));
                System.out.println(
                        TableClient.of(LedgerOnTables.SCHEMA, shard).call(new LedgerOnTables.CountIndexed()));
            }
        }
    }

    public TableLedger() {
        super(LedgerOnTables.SCHEMA);
    }
}
