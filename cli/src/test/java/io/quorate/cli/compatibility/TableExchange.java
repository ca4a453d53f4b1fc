package io.quorate.cli.compatibility;

import static io.quorate.cli.compatibility.Recorder.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The steps of {@link ReleaseUpgradeTest} that need tables. They use the application {@code Shelves}, as the release compiled it. */
final class TableExchange {
    private static final List<String> ENGINES = List.of("raft", "paxos");

    /** {@code Lend("a", 13, 1 ms)} emits an event, and sets a timer that deletes that book. */
    private static final String LEND = "024c656e6400026100150d0514170f424000";

    /** {@code Summary("a")} counts and hashes the rows of the table and of each index. */
    private static final String SUMMARY = "0253756d6d61727900026100";

    private final String servers;
    private final Path directory;
    private int kept;

    TableExchange(String servers, Path directory) {
        this.servers = servers;
        this.directory = directory;
    }

    /** Returns the names of the shards, whose leaders the caller moves between the builds. */
    List<String> createShards(Build release) throws IOException {
        for (String engine : ENGINES) {
            run(release, "shards create " + shard(engine) + " --application shelves --consensus " + engine);
            run(release, "app append " + shard(engine) + " rest"); // lets the application build its indexes
        }
        exchange(release, release);
        return ENGINES.stream().map(TableExchange::shard).toList();
    }

    /** One build imports two rows, of which a timer deletes one. The other build reads all rows, and compares the replicas. */
    void exchange(Build writer, Build reader) throws IOException {
        kept++;
        Files.write(directory.resolve("books.jsonl"), List.of(book(13), book(100 + kept)));
        for (String engine : ENGINES) {
            String shard = shard(engine);
            run(writer, "tables import " + shard + " books --input @/books.jsonl");
            run(writer, "app append " + shard + " " + LEND + " --encoding hex");
            eventually()
                    .untilAsserted(() -> assertThat(
                                    run(reader, "app query " + shard + " " + SUMMARY + " --encoding hex")
                                            .path("value")
                                            .asString())
                            .contains("table " + kept + "/", "by-year " + kept + "/", "by-number " + kept + "/"));
            assertThat(run(reader, "tables get " + shard + " books a 101")
                            .at("/row/year")
                            .asInt())
                    .isEqualTo(1999);
            eventually().untilAsserted(() -> run(reader, "verify " + shard));
        }
    }

    private static String shard(String engine) {
        return "shelves-" + engine;
    }

    private static String book(int number) {
        return "{\"shelf\":\"a\",\"number\":" + number + ",\"year\":1999}";
    }

    private JsonNode run(Build build, String line) throws IOException {
        return build.run(line + " --server " + servers, directory);
    }
}
