package io.quorate.bench.load;

import io.quorate.statemachine.client.concurrent.DaemonThreads;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The closed loop as most programs have it: one thread for each outstanding operation, which waits for its answer.
 *
 * <p>Costs one more thread hand-off an operation than {@link ClosedLoop}. A thread pauses after a failure as a slot does there.
 */
public final class BlockingLoop extends LoadGenerator {
    private final Workload workload;
    private final CountDownLatch stop = new CountDownLatch(1);

    public BlockingLoop(Workload workload, LoadOperation operation, LoadRecorder recorder, LoadClock clock) {
        super(operation, recorder, clock);
        this.workload = workload;
    }

    @Override
    public void start() {
        ThreadFactory threads = DaemonThreads.named("bench-client");
        for (int i = 0; i < workload.maxInFlight(); i++) {
            int client = i % workload.clients();
            int first = i / workload.clients();
            threads.newThread(() -> run(client, first)).start();
        }
    }

    private void run(int client, long first) {
        try {
            long sequence = first;
            while (stop.getCount() != 0) {
                if (!callOnce(client, sequence)) {
                    stop.await(ClosedLoop.FAILURE_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                }
                sequence += workload.outstanding();
            }
        } catch (InterruptedException e) {
            // Nobody interrupts these threads but a JVM that ends: the client ends with it.
            Thread.currentThread().interrupt();
        }
    }

    private boolean callOnce(int client, long sequence) throws InterruptedException {
        long due = clock.nanoTime();
        try {
            send(client, sequence).get();
            finish(due, null);
            return true;
        } catch (ExecutionException | CancellationException e) {
            finish(due, e);
            return false;
        }
    }

    @Override
    public void stop() {
        stop.countDown();
    }
}
