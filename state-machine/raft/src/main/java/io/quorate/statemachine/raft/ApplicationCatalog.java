package io.quorate.statemachine.raft;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The applications that a node offers, by name: each replica of a shard gets an instance of its own. */
@Stable
public final class ApplicationCatalog {
    private final Map<String, Supplier<Application>> suppliers = new TreeMap<>();

    private ApplicationCatalog(Collection<Supplier<Application>> applications) {
        for (Supplier<Application> supplier : applications) {
            String name = supplier.get().name();
            if (suppliers.put(name, supplier) != null) {
                throw new IllegalArgumentException("two applications are named '" + name + "'");
            }
        }
    }

    /** @throws IllegalArgumentException if two have the same name */
    public static ApplicationCatalog of(List<Supplier<Application>> applications) {
        return new ApplicationCatalog(applications);
    }

    /** Returns the applications that come with Quorate: {@code kv} and {@code log}. */
    public static ApplicationCatalog builtIn() {
        return of(List.of(KvApplication::new, LogApplication::new));
    }

    /**
     * Returns a catalog with one more application. A node may call the supplier on several of its own threads at once.
     *
     * @throws IllegalArgumentException if its name is taken or malformed, or its versions are out of order
     */
    public ApplicationCatalog with(Supplier<? extends Application> application) {
        Application sample = application.get();
        ShardDescriptor.checkApplicationName(sample.name());
        if (sample.oldestVersion() < 1 || sample.oldestVersion() > sample.version()) {
            throw new IllegalArgumentException("application '" + sample.name() + "' has oldestVersion() "
                    + sample.oldestVersion() + " and version() " + sample.version()
                    + "; they must satisfy 1 <= oldestVersion <= version");
        }
        List<Supplier<Application>> all = new ArrayList<>(suppliers.values());
        all.add(application::get);
        return of(all);
    }

    /** Returns a catalog that passes each new instance to a function, before anything else uses it. */
    @Internal
    public ApplicationCatalog preparedBy(Consumer<Application> preparation) {
        ApplicationCatalog prepared = new ApplicationCatalog(List.of());
        suppliers.forEach((name, supplier) -> prepared.suppliers.put(name, () -> {
            Application instance = supplier.get();
            preparation.accept(instance);
            return instance;
        }));
        return prepared;
    }

    /** Returns the names in alphabetical order. */
    public List<String> names() {
        return List.copyOf(suppliers.keySet());
    }

    /** @throws IllegalArgumentException if there is none of that name; names those that there are */
    public Application create(String name) {
        Supplier<Application> supplier = suppliers.get(name);
        if (supplier == null) {
            throw new IllegalArgumentException(
                    "no application '" + name + "' on this node; it has " + suppliers.keySet()
                            + ". Every node needs it: list its jar under 'applications' in the node's file,"
                            + " or pass it to an embedded node");
        }
        return supplier.get();
    }
}
