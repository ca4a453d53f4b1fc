package io.quorate.statemachine.app;

import io.quorate.wal.log.Bytes;
import java.util.function.BiConsumer;

/** The pending timers that a shard will fire, for {@link Inspectable#upgradeObjections}. */
public interface TimerScan {
    /** Passes on the id and the command of each. */
    void forEach(BiConsumer<Bytes, Bytes> timer);
}
