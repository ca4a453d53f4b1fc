package io.quorate.statemachine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.wal.log.Bytes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDB;

/** Runs stores with other versions of RocksDB, each in a JVM of its own. The release profile provides the jars. */
class RocksDbVersionsTest {
    private static final String SHIPPED = "11.14.0";
    private static final int KEYS = 4000;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"7, 10, 2", "8, 7, 3", "12, 0, 0"})
    void anUnsupportedVersionIsRefusedWithThoseThatWork(int major, int minor, int patch) {
        NativeLibrary.load();
        assertThatThrownBy(() -> RocksDbVersions.check(major, minor, patch))
                .isInstanceOf(StateStoreException.class)
                .hasMessageContainingAll(
                        "rocksdbjni " + major + "." + minor + "." + patch,
                        "8.8 to 11.x",
                        "ships with " + RocksDB.rocksdbVersion());
    }

    /** Unknown options are ignored, so a misspelt one would go unnoticed. */
    @Test
    void theShippedVersionTakesTheOptionsThatOthersMayLack() throws IOException {
        Path live = directory.resolve("live");
        try (RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
                StateStore store = stores.open(live, Optional.empty())) {
            States.put(store, 0, States.key(0), States.key(0));
            assertThat(DirectoryFiles.list(live))
                    .filteredOn(file -> file.getFileName().toString().startsWith("OPTIONS"))
                    .isNotEmpty()
                    .allSatisfy(options -> assertThat(options)
                            .content()
                            .contains(
                                    "uncache_aggressiveness=1000",
                                    "file_checksum_gen_factory=FileChecksumGenCrc32cFactory",
                                    "format_version=6"));
        }
    }

    @Test
    @Tag("release")
    void eachSupportedVersionContinuesFromTheCheckpointsOfTheOthers() throws Exception {
        List<String> versions = List.of(SHIPPED, "8.8.1", "10.10.1", SHIPPED, "10.10.1", "8.8.1", SHIPPED);
        for (int round = 0; round < versions.size(); round++) {
            assertThat(run(versions.get(round), round)).contains("done with " + versions.get(round));
        }
    }

    @Test
    @Tag("release")
    void anUnsupportedVersionTouchesNoData() throws Exception {
        assertThat(run("7.10.2", 0)).contains("has rocksdbjni 7.10.2", "rocksdbjni-7.10.2.jar", "8.8 to 11.x");
        assertThat(directory.resolve("data")).isEmptyDirectory();
    }

    private String run(String version, int round) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        String first = version.equals(SHIPPED)
                ? ""
                : "target/other-rocksdb/rocksdbjni-" + version + ".jar" + File.pathSeparator;
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        first + System.getProperty("java.class.path"),
                        Round.class.getName(),
                        Files.createDirectories(directory.resolve("data")).toString(),
                        String.valueOf(round))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Opens the previous round's checkpoint, reads all of it, adds tables and blob files, and makes the next checkpoint. */
    static final class Round {
        private Round() {}

        public static void main(String[] arguments) {
            Path data = Path.of(arguments[0]);
            int round = Integer.parseInt(arguments[1]);
            Optional<Path> previous = round == 0 ? Optional.empty() : Optional.of(data.resolve("after-" + (round - 1)));
            Map<Bytes, Bytes> expected = new TreeMap<>();
            for (int earlier = 0; earlier < round; earlier++) {
                expected.putAll(rows(earlier));
            }
            try (RocksDbStateStoreFactory stores = new RocksDbStateStoreFactory(RocksDbMemory.local());
                    StateStore store = stores.open(data.resolve("live"), previous)) {
                assertThat(States.all(store.view(Keyspace.USER)).equals(expected))
                        .isTrue();
                expected.forEach((key, value) ->
                        assertThat(store.view(Keyspace.USER).get(key)).contains(value));
                // So many scans make the next write change the store's shape and its filters.
                for (int i = 0; i < 20_000; i++) {
                    store.view(Keyspace.USER).scan(States.key(i % KEYS), Optional.empty(), (key, value) -> false);
                }
                rows(round)
                        .forEach((key, value) ->
                                States.put(store, store.position().index() + 1, key, value));
                store.checkpoint(data.resolve("flushed-" + round));
                store.reclaim(Long.MAX_VALUE);
                store.checkpoint(data.resolve("after-" + round));
            }
            RocksDbStateStoreFactory.verify(data.resolve("flushed-" + round));
            System.out.println("done with " + RocksDB.rocksdbVersion());
        }

        /** Each round replaces most of the previous one's rows, so that there is garbage to compact. */
        private static Map<Bytes, Bytes> rows(int round) {
            Map<Bytes, Bytes> rows = new TreeMap<>();
            for (int i = round * 100; i < round * 100 + KEYS; i++) {
                rows.put(States.key(i), States.noise(31L * i + round, i % 1000 == 0 ? 300 << 10 : 200));
            }
            return rows;
        }
    }
}
