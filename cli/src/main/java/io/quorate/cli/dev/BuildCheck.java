package io.quorate.cli.dev;

import io.quorate.cli.plugin.ApplicationJarException;
import io.quorate.cli.plugin.ApplicationJars;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.node.check.Preflight;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.tables.TableApplication;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Decides whether a build can take the place of the one that serves. It changes nothing. */
final class BuildCheck {
    /** An application of a build. */
    record Service(String name, int version, boolean hasTables) {
        List<ShardId> shards() {
            return List.of(new ShardId(name + "-1"), new ShardId(name + "-2"));
        }
    }

    private BuildCheck() {}

    /**
     * Returns the applications of a build that is complete, and fits the stored shards.
     *
     * @param inForce the apply version of each application that has shards
     * @param dataDirectory of the node, whose newest checkpoints are compared with the schemas
     */
    static List<Service> services(BuildFiles.Copy build, Map<String, Integer> inForce, Path dataDirectory)
            throws IOException {
        ApplicationCatalog builtIn = ApplicationCatalog.builtIn();
        try (ApplicationJars jars = ApplicationJars.load(List.of(build.directory()), builtIn)) {
            List<Service> services = new ArrayList<>();
            for (String name : jars.catalog().names()) {
                if (!builtIn.names().contains(name)) {
                    Application application = jars.catalog().create(name);
                    ClassClosure.require(application.getClass(), build.looseFiles());
                    requireVersion(application, inForce.getOrDefault(name, application.version()));
                    services.add(checked(application));
                }
            }
            if (!inForce.isEmpty()) {
                requireFit(jars.catalog(), dataDirectory);
            }
            return services;
        } catch (ApplicationJarException e) {
            throw new UnusableBuildException(build.inTermsOfSources(e.getMessage()), e);
        } catch (RuntimeException | LinkageError e) {
            throw new UnusableBuildException("the build cannot be used: " + ApplicationJars.explain(e), e);
        }
    }

    private static Service checked(Application application) {
        Service service =
                new Service(application.name(), application.version(), application instanceof TableApplication);
        service.shards(); // A long name leaves no room for the shard's number.
        return service;
    }

    private static void requireVersion(Application application, int inForce) throws UnusableBuildException {
        String shards = "the shards of " + application.name() + " are at version " + inForce;
        if (application.version() < inForce) {
            throw new UnusableBuildException(
                    shards + ", and this build ends at " + application.version() + "; versions never go down");
        } else if (application.oldestVersion() > inForce) {
            throw new UnusableBuildException(shards + ", and this build begins at " + application.oldestVersion()
                    + "; keep version " + inForce + ", and return it from oldestVersion()");
        }
    }

    private static void requireFit(ApplicationCatalog applications, Path dataDirectory) throws UnusableBuildException {
        Preflight found = new Preflight();
        found.storedShards(dataDirectory, applications);
        if (!found.problems().isEmpty()) {
            throw new UnusableBuildException(found.problems().get(0).message());
        }
    }
}
