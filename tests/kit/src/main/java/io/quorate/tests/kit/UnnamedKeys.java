package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the requests to a driver and its halves that use a routing key which they do not name. Not thread-safe. */
final class UnnamedKeys {
    private static final Logger log = LoggerFactory.getLogger(UnnamedKeys.class);
    private static final int MAX_KEPT = 100;

    private final Set<String> problems = new LinkedHashSet<>();

    /** Listens to an instance, and returns it. */
    Application watch(Application instance) {
        if (instance instanceof Inspectable inspectable) {
            inspectable.reportUnnamedKeysTo(problem -> {
                if (problems.isEmpty()) {
                    log.warn("[{}] {}", instance.name(), problem);
                }
                if (problems.size() < MAX_KEPT) {
                    problems.add(problem);
                }
            });
        }
        return instance;
    }

    List<String> all() {
        return List.copyOf(problems);
    }
}
