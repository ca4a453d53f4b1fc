package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.wal.log.LogEntry;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Finds what works only with a declaration that the application lacks. All replicas then go wrong alike, so no comparison shows it. */
final class MissingDeclarations {
    /** The methods that are called only if another one declares them. */
    private static final Map<String, String> HOOKS =
            new TreeMap<>(Map.of("trim", "trimsSinceVersion", "migrate", "migratesSinceVersion"));

    private MissingDeclarations() {}

    /**
     * An application that overrides a declaration may switch its hook off on purpose, so what that returns does not matter.
     *
     * @param hooked the application, or its own state
     */
    static void checkHooks(Application application, Object hooked) {
        Class<?> type = hooked.getClass();
        HOOKS.forEach((hook, declaration) -> {
            if (implementsHook(type, hook) && !NamedKeys.overrides(application, declaration)) {
                throw new BrokenRule(
                        Finding.DECLARATION_MISSING,
                        type.getName() + " implements " + hook
                                + ", which is never called, because the application lacks " + declaration
                                + "; return the first apply version that has it from there");
            }
        });
    }

    private static boolean implementsHook(Class<?> type, String hook) {
        Class<?> contract = OwnState.class.isAssignableFrom(type) ? OwnState.class : Application.class;
        return Arrays.stream(contract.getMethods())
                .filter(method -> method.getName().equals(hook))
                .anyMatch(method -> Arrays.stream(type.getMethods())
                        .anyMatch(own -> own.getName().equals(hook)
                                && own.getDeclaringClass() != contract
                                && Arrays.equals(own.getParameterTypes(), method.getParameterTypes())));
    }

    /** Is called after an entry has read the wall clock. */
    static void checkWallClock(Application application, LogEntry entry) {
        if (!application.usesWallClock()) {
            throw new BrokenRule(
                    Finding.DECLARATION_MISSING,
                    Observation.name(entry.record()) + " called wallClockMillis at lsn " + entry.lsn()
                            + ", but usesWallClock is false, so dates would fall behind with each outage; return true"
                            + " from Application.usesWallClock");
        }
    }
}
