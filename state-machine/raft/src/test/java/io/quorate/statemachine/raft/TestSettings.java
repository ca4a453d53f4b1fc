package io.quorate.statemachine.raft;

import java.nio.file.Path;
import org.apache.ratis.conf.RaftProperties;

/** Gives tests in other packages the Ratis properties of a node. */
public final class TestSettings {
    private TestSettings() {}

    public static RaftProperties lanProperties(Path storage) {
        return RatisSettings.lan().toProperties(storage);
    }
}
