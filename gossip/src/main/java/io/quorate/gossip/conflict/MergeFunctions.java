package io.quorate.gossip.conflict;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.ConflictPolicy;
import io.quorate.wal.merge.MergeFunction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds and calls the user's {@link MergeFunction}. */
public final class MergeFunctions {
    private MergeFunctions() {}

    /** Returns the function that a policy names, if it names one and this process can load it. */
    public static Optional<MergeFunction> find(ConflictPolicy policy) {
        return policy.function().map(name -> load(new ArrayList<>()).get(name));
    }

    /**
     * As {@link #find}, for the creation of a shard.
     *
     * @throws IllegalArgumentException if the policy names a function that this process cannot load
     */
    public static Optional<MergeFunction> require(ConflictPolicy policy) {
        Optional<MergeFunction> function = find(policy);
        if (function.isEmpty() && policy.function().isPresent()) {
            List<String> failures = new ArrayList<>();
            throw new IllegalArgumentException("there is no merge function '"
                    + policy.function().get()
                    + "' on this node, which has " + load(failures).keySet() + "; name its class in META-INF/services/"
                    + MergeFunction.class.getName() + (failures.isEmpty() ? "" : "; failed to load: " + failures));
        }
        return function;
    }

    /** Falls back to Quorate's own class loader, because the calling thread's may not see the application. */
    private static Map<String, MergeFunction> load(List<String> failures) {
        Map<String, MergeFunction> functions = load(ServiceLoader.load(MergeFunction.class), failures);
        return functions.isEmpty() && failures.isEmpty()
                ? load(ServiceLoader.load(MergeFunction.class, MergeFunction.class.getClassLoader()), failures)
                : functions;
    }

    private static Map<String, MergeFunction> load(ServiceLoader<MergeFunction> loader, List<String> failures) {
        Map<String, MergeFunction> functions = new TreeMap<>();
        Iterator<MergeFunction> providers = loader.iterator();
        // The loader skips a broken provider, but may repeat an error in finding the service files.
        while (failures.size() < 16) {
            try {
                if (!providers.hasNext()) {
                    break;
                }
                MergeFunction function = providers.next();
                functions.putIfAbsent(function.name(), function);
            } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
                failures.add(e.toString());
            }
        }
        return functions;
    }

    /** Merges at least one value, from the last to the first. If the function fails, passes the cause on and returns nothing. */
    static Optional<Bytes> merge(MergeFunction function, Bytes key, List<Bytes> values, Consumer<Throwable> failed) {
        try {
            Bytes merged = values.get(values.size() - 1);
            for (int i = values.size() - 2; i >= 0; i--) {
                merged = Objects.requireNonNull(function.merge(key, merged, values.get(i)));
            }
            return Optional.of(merged);
        } catch (Exception | Error e) {
            failed.accept(e);
            return Optional.empty();
        }
    }
}
