package io.quorate.statemachine.raft.compat;

import io.quorate.wal.engine.ContextLoader;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.ReflectionUtils;

/** Initializes the classes of Ratis that change the JVM's global state when they are first used, and undoes those changes. */
public final class RatisGlobals {
    /** Ratis sets it to false, which is also the default of the Netty that it bundles. */
    private static final String ALLOCATOR_PROPERTY =
            "org.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads";

    static {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        // Without this, Ratis ends the process when its port is taken. The call installs Ratis' own handler.
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);

        // Ratis keeps the context class loader of the first thread that makes it look a class up.
        try {
            ContextLoader.call(() -> ReflectionUtils.getClassByNameOrNull(String.class.getName()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }

        boolean unset = System.getProperty(ALLOCATOR_PROPERTY) == null;
        new GrpcFactory(new Parameters());
        if (unset) {
            System.clearProperty(ALLOCATOR_PROPERTY);
        }
    }

    private RatisGlobals() {}

    /** Call this before a Ratis server is built. */
    public static void initialize() {
        // The static initializer does the work, once for each class loader.
    }
}
