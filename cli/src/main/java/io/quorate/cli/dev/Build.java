package io.quorate.cli.dev;

import io.quorate.cli.plugin.ApplicationJarException;
import io.quorate.cli.plugin.ApplicationJars;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.raft.ApplicationCatalog;
import io.quorate.tables.SchemaEdits;
import io.quorate.tables.TableApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Cleanup;
import io.quorate.wal.io.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A complete build, loaded as a daemon loads its jars. Unlike a daemon's, its schemas may {@linkplain SchemaEdits redeclare} a stored version.
 *
 * @param looseFiles the paths of the files that came from directories of classes
 * @param absentClasses those of libraries that it refers to and lacks
 */
record Build(ApplicationJars jars, List<Service> services, Set<String> looseFiles, Set<String> absentClasses)
        implements Closeable {
    /** An application of a build. */
    record Service(String name, int version, int oldestVersion, boolean hasTables) {
        /** A shard's name has up to 63 characters, of which its number takes two. */
        private static final int MAX_STEM = 61;

        List<ShardId> shards() {
            String stem = name.substring(0, Math.min(name.length(), MAX_STEM));
            return List.of(new ShardId(stem + "-1"), new ShardId(stem + "-2"));
        }
    }

    /**
     * Loads private copies of the files.
     *
     * @param scratch a directory that the call deletes
     * @param earlierFiles the {@link #looseFiles} of the build that serves
     */
    static Build load(BuildFiles files, Path scratch, Set<String> earlierFiles) throws IOException {
        try {
            BuildFiles.Packed packed = files.packInto(scratch);
            try {
                ApplicationJars jars =
                        ApplicationJars.loadTogether(Path.of("the build"), packed.jars(), ApplicationCatalog.builtIn());
                return checked(jars, packed.looseFiles(), earlierFiles);
            } catch (ApplicationJarException e) {
                throw UnusableBuildException.ofLoading(packed.inTermsOfSources(e.getMessage()), e);
            } catch (RuntimeException | LinkageError e) {
                throw UnusableBuildException.ofLoading("the build cannot be used: " + ApplicationJars.explain(e), e);
            }
        } finally {
            DurableFiles.deleteTree(scratch);
        }
    }

    private static Build checked(ApplicationJars jars, Set<String> looseFiles, Set<String> earlierFiles)
            throws IOException {
        try {
            List<String> builtIn = ApplicationCatalog.builtIn().names();
            List<Service> services = new ArrayList<>();
            Set<String> absent = new TreeSet<>();
            for (String name : jars.catalog().names()) {
                if (!builtIn.contains(name)) {
                    Application application = editable(jars.catalog().create(name));
                    absent.addAll(new ClassClosure(looseFiles, earlierFiles).load(application.getClass()));
                    services.add(new Service(
                            name,
                            application.version(),
                            application.oldestVersion(),
                            application instanceof TableApplication));
                }
            }
            return new Build(jars, List.copyOf(services), looseFiles, absent);
        } catch (IOException | RuntimeException | LinkageError e) {
            Cleanup.after(e, jars);
            throw e;
        }
    }

    private static Application editable(Application application) {
        if (application instanceof TableApplication tables) {
            SchemaEdits.allow(tables);
        }
        return application;
    }

    List<String> names() {
        return services.stream().map(Service::name).toList();
    }

    /** Makes a new instance of an application. */
    Application create(String name) {
        return editable(jars.catalog().create(name));
    }

    @Override
    public void close() throws IOException {
        jars.close();
    }
}
