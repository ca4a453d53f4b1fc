package io.quorate.statemachine.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.util.Daemon;
import org.junit.jupiter.api.Test;

class DivisionThreadsTest {
    private final List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    private final ThreadGroup application = new ThreadGroup("application") {
        @Override
        public void uncaughtException(Thread thread, Throwable failure) {
            uncaught.add(failure);
        }
    };

    @Test
    void onlyAnExceptionOfRatisInAClosedDivisionIsKeptFromTheApplication() throws InterruptedException {
        DivisionThreads[] server = new DivisionThreads[1];
        run(new Thread(
                application,
                () -> server[0] =
                        new DivisionThreads("n1", group -> group.getName().equals("open"))));
        ThreadGroup open = new ThreadGroup(server[0], "open");
        ThreadGroup closed = new ThreadGroup(server[0], "closed");

        run(daemon(closed, failing("after the close")));
        run(daemon(open, failing("while open")));
        run(new Thread(closed, failing("not of Ratis")));
        run(daemon(closed, () -> {
            throw new OutOfMemoryError("an error");
        }));
        server[0].release();
        run(daemon(open, failing("after the server's close")));

        assertThat(uncaught)
                .extracting(Throwable::getMessage)
                .containsExactly("while open", "not of Ratis", "an error");
    }

    private static Runnable failing(String message) {
        return () -> {
            throw new IllegalStateException(message);
        };
    }

    private static Thread daemon(ThreadGroup division, Runnable work) {
        return Daemon.newBuilder()
                .setName("role")
                .setThreadGroup(division)
                .setRunnable(work)
                .build();
    }

    private static void run(Thread thread) throws InterruptedException {
        thread.start();
        thread.join();
    }
}
