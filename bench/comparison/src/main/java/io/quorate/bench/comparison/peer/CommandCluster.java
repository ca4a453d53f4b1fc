package io.quorate.bench.comparison.peer;

import io.quorate.bench.system.KeyValueCluster;
import io.quorate.wal.log.Bytes;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A client of three servers that run an application on RocksDB. Any thread may submit and query. */
public interface CommandCluster extends AutoCloseable {
    /** Completes when a majority has synced the command and the leader has applied it. A refusal is a failure. */
    CompletableFuture<Void> submit(Bytes command);

    /** Reads linearizably. */
    CompletableFuture<Bytes> query(Bytes query);

    /** Returns the client that finds and moves the leader. */
    KeyValueCluster control();

    /** Returns the directory with a server's current tables, without its log and checkpoints. Its parent has all the server's data. */
    Path store(int server);

    /** Closes the client. The processes belong to the caller. */
    @Override
    default void close() {
        control().close();
    }
}
