package io.quorate.statemachine.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets a thread send its own requests, which spares the wake-up of the client's event loop. Sending may wait briefly for a lock of the
 * engine, so an application's asynchronous call never does it.
 */
public final class SendingThread {
    private static final ScopedValue<Executor> SENDER = ScopedValue.newInstance();
    private static final ScopedValue<Boolean> MAY_WAIT = ScopedValue.newInstance();

    private SendingThread() {}

    /** Runs work that never blocks. The executor sends its requests, together with all that are made until then. */
    public static void collect(Executor sender, Runnable work) {
        Executor neverWaiting =
                send -> sender.execute(() -> ScopedValue.where(MAY_WAIT, false).run(send));
        ScopedValue.where(SENDER, neverWaiting).run(work);
    }

    /** Returns false while the executor of {@link #collect} sends. The engine may hold a lock over a write to a disk that hangs. */
    public static boolean mayWaitForEngine() {
        return MAY_WAIT.orElse(true);
    }

    /** Makes a request for which this thread is about to wait, and sends it. */
    public static <T> T send(Supplier<T> request) {
        List<Runnable> sends = new ArrayList<>(1);
        try {
            return ScopedValue.where(SENDER, sends::add).call(request::get);
        } finally {
            sends.forEach(Runnable::run);
        }
    }

    /** Returns the executor that sends this thread's requests, if it has one. */
    public static Optional<Executor> current() {
        return SENDER.isBound() ? Optional.of(SENDER.get()) : Optional.empty();
    }
}
