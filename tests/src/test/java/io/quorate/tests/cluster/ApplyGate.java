package io.quorate.tests.cluster;

import io.quorate.wal.log.LogEntry;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** Holds whoever applies an entry that begins with "hold", until it is opened; closing opens it. */
public final class ApplyGate implements Consumer<LogEntry>, AutoCloseable {
    private final CountDownLatch opened = new CountDownLatch(1);

    @Override
    public void accept(LogEntry entry) {
        if (entry.payload().utf8().startsWith("hold")) {
            try {
                opened.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    public void open() {
        opened.countDown();
    }

    @Override
    public void close() {
        open();
    }
}
