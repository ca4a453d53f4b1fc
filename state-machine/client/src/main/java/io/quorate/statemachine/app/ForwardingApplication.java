package io.quorate.statemachine.app;

import io.quorate.wal.log.Bytes;
import java.util.OptionalInt;

/**
 * Wraps an application, and passes on what that declares about itself and its versions. Each wrapper decides about the other methods.
 */
public interface ForwardingApplication extends Application {
    Application application();

    @Override
    default String name() {
        return application().name();
    }

    @Override
    default int version() {
        return application().version();
    }

    @Override
    default int oldestVersion() {
        return application().oldestVersion();
    }

    @Override
    default boolean usesWallClock() {
        return application().usesWallClock();
    }

    @Override
    default void validate(Bytes command, int applyVersion) {
        application().validate(command, applyVersion);
    }

    @Override
    default OptionalInt trimsSinceVersion() {
        return application().trimsSinceVersion();
    }

    @Override
    default OptionalInt migratesSinceVersion() {
        return application().migratesSinceVersion();
    }
}
