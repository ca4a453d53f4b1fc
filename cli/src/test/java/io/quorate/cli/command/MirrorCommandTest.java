package io.quorate.cli.command;

import static io.quorate.cli.command.CommandRun.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.subscribe.KvMirror;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two shards that have keys of each other. */
@Tag("integration")
class MirrorCommandTest {
    @TempDir
    private Path directory;

    private static Map<String, String> keys(String shard, String at) {
        Map<String, String> keys = new TreeMap<>();
        run("kv scan " + shard + at).out().lines().forEach(line -> {
            String[] row = line.split("\\s+", 2);
            if (!row[0].startsWith(KvMirror.POSITIONS) && !line.startsWith("(")) {
                keys.put(row[0], row[1]);
            }
        });
        return keys;
    }

    private static long lsn(String shard, String at) throws IOException {
        return LocalCluster.ONE_OBJECT
                .readTree(run("leader show " + shard + " --json" + at).out())
                .path("appliedLsn")
                .asLong();
    }

    @Test
    void keysGoBothWaysOnceAndWhatCameFromTheOtherSideGoesNoFurther() throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory)) {
            nodes.start(1);
            String at = " --server " + nodes.address(1);
            run("init" + at);
            run("shards create a --replicas 1" + at);
            run("shards create b --replicas 1" + at);
            String there = "mirror a " + nodes.address(1) + " --into b --prefix a/ --once" + at;
            String back = "mirror b " + nodes.address(1) + " --into a --prefix b/ --once" + at;
            run("kv put a a/before 0" + at);
            run(there);
            run(back);
            run("kv put a a/1 one" + at);
            run("kv put a a/2 two" + at);
            run("kv put a other x" + at);
            run("kv delete a a/2" + at);
            run("kv put b b/1 uno" + at);
            CommandRun failed = CommandRun.of(("kv cas a a/1 --expect nothing --set wrong" + at).split(" "));
            assertThat(failed.status()).isNotZero();
            run(there);
            run(back);
            assertThat(keys("b", at)).isEqualTo(Map.of("a/1", "one", "b/1", "uno"));
            assertThat(keys("a", at)).isEqualTo(Map.of("a/1", "one", "a/before", "0", "other", "x", "b/1", "uno"));

            run(there);
            run(back);
            long a = lsn("a", at);
            long b = lsn("b", at);
            run(there);
            run(back);
            assertThat(lsn("a", at)).as("nothing is told of for ever").isEqualTo(a);
            assertThat(lsn("b", at)).isEqualTo(b);

            run("kv put a a/3 three" + at);
            run("kv delete a a/1" + at);
            run(there + " --operation put");
            assertThat(keys("b", at)).containsOnlyKeys("a/1", "a/3", "b/1");
        }
    }
}
