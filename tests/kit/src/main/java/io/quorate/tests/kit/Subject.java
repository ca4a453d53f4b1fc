package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardId;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Opens the replicas of a check, each in its own directory and with a guard around the application. Not thread-safe. */
final class Subject {
    static final ShardId SHARD = new ShardId("check");

    private final Supplier<? extends Application> application;
    private final Supplier<? extends StateStoreFactory> stores;
    private final Path directory;
    private final UnaryOperator<Application> guard;
    private int replicas;

    Subject(
            Supplier<? extends Application> application,
            Supplier<? extends StateStoreFactory> stores,
            Path directory,
            UnaryOperator<Application> guard) {
        this.application = application;
        this.stores = stores;
        this.directory = directory;
        this.guard = guard;
    }

    /** Returns the subject for the leaders of the build under test. Call this once, because its directories are numbered separately. */
    Subject leaders(Set<Finding> ignored, Consumer<String> unnamedKeys) {
        return new Subject(application, stores, directory.resolve("leaders"), instance -> {
            if (instance instanceof Inspectable inspectable) {
                inspectable.reportUnnamedKeysTo(unnamedKeys);
            }
            GuardedApplication guarded = new GuardedApplication(instance);
            if (!ignored.contains(Finding.APPLY_FAILED)) {
                guarded.checkCaughtBugs();
            }
            return ignored.contains(Finding.DECLARATION_MISSING) ? guarded : guarded.checkingDeclarations();
        });
    }

    Application newInstance() {
        return application.get();
    }

    DrivenReplica open(int applyVersion) {
        return open(newInstance(), applyVersion);
    }

    DrivenReplica open(Application instance, int applyVersion) {
        DrivenReplica.Site site =
                new DrivenReplica.Site(SHARD, stores.get(), directory.resolve("replica-" + replicas++), guard);
        return BrokenRule.saving(instance, () -> new DrivenReplica(site, instance, applyVersion, false));
    }
}
