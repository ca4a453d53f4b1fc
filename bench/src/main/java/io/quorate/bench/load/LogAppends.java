package io.quorate.bench.load;

import io.quorate.cli.process.ProcessFailedException;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.wal.log.Bytes;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;

/** Entries for a shard, as many at a time as told, and as fast as they are answered. */
public final class LogAppends {
    private final ShardClient shard;
    private final Bytes command;
    private final int outstanding;

    /** For a shard of application {@code log}. */
    public LogAppends(ShardClient shard, int valueBytes, int outstanding) {
        this(shard, LogCommand.append(random(valueBytes)).encode(), outstanding);
    }

    private LogAppends(ShardClient shard, Bytes command, int outstanding) {
        this.shard = shard;
        this.command = command;
        this.outstanding = outstanding;
    }

    /** For a shard of application {@code kv}, whose log grows by them, and not its state. */
    public static LogAppends toOneKey(ShardClient shard, int valueBytes, int outstanding) {
        return new LogAppends(
                shard, KvCommand.put(random(1), random(valueBytes)).encode(), outstanding);
    }

    private static Bytes random(int length) {
        byte[] value = new byte[length];
        new SplittableRandom(1).nextBytes(value);
        return Bytes.wrap(value);
    }

    /**
     * Appends as long as more is wanted, and waits for all answers.
     *
     * @param more asked with the number that was sent
     * @return how many were appended
     * @throws ProcessFailedException if one of them was not
     */
    public long run(LongPredicate more) throws InterruptedException {
        return RequestWindow.run(
                more, outstanding, sent -> shard.append(command).thenAccept(RequestWindow::requireCommitted));
    }
}
