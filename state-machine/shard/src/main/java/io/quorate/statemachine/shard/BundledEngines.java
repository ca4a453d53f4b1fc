package io.quorate.statemachine.shard;

import io.quorate.wal.engine.EngineProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * Finds Quorate's own engines by their class names. Their service files have the same path, so a tool that merges jars, such as
 * maven-shade with its defaults, keeps only one of them.
 */
public final class BundledEngines {
    private static final Map<String, String> CLASSES = Map.of(
            "paxos", "io.quorate.paxos.engine.PaxosProvider",
            "gossip", "io.quorate.gossip.engine.GossipProvider");

    private BundledEngines() {}

    /** Returns the providers that service files list, and Quorate's own that they leave out. */
    public static List<EngineProvider> withListed() {
        List<EngineProvider> found = new ArrayList<>();
        ServiceLoader.load(EngineProvider.class, EngineProvider.class.getClassLoader())
                .forEach(found::add);
        found.addAll(missingFrom(found));
        return found;
    }

    /** Returns the engines that are on the class path, and whose names none of the listed providers has. */
    private static List<EngineProvider> missingFrom(List<EngineProvider> listed) {
        return CLASSES.entrySet().stream()
                .filter(engine -> listed.stream().map(EngineProvider::name).noneMatch(engine.getKey()::equals))
                .flatMap(engine -> load(engine.getValue()).stream())
                .toList();
    }

    private static Optional<EngineProvider> load(String className) {
        try {
            Class<?> type = Class.forName(className, true, EngineProvider.class.getClassLoader());
            return Optional.of(
                    type.asSubclass(EngineProvider.class).getConstructor().newInstance());
        } catch (ClassNotFoundException absent) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new ServiceConfigurationError("cannot create the engine provider " + className, e);
        }
    }
}
