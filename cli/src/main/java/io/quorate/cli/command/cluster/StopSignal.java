package io.quorate.cli.command.cluster;

import io.quorate.cli.logging.NodeOutputs;
import java.util.concurrent.CountDownLatch;

/** Makes SIGTERM and Ctrl-C wait until the node has stopped in order. */
public record StopSignal(CountDownLatch requested, CountDownLatch done) {
    public static StopSignal install() {
        StopSignal signal = new StopSignal(new CountDownLatch(1), new CountDownLatch(1));
        Runtime.getRuntime().addShutdownHook(new Thread(signal::requestAndWait, "stop"));
        return signal;
    }

    private void requestAndWait() {
        requested.countDown();
        try {
            done.await();
            NodeOutputs.flush();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
