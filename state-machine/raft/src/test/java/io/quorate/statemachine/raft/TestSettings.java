package io.quorate.statemachine.raft;

import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.conf.RaftProperties;

/** Gives tests in other packages the Ratis properties of a node. */
public final class TestSettings {
    private TestSettings() {}

    /** The election timeouts are short, so that a candidate tries often. */
    public static RaftProperties lanProperties(Path storage) {
        return RatisSettings.lan()
                .withElectionTimeout(Duration.ofMillis(150), Duration.ofMillis(300))
                .toProperties(storage);
    }
}
