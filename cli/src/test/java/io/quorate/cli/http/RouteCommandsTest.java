package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.manual.ManualPage;
import io.quorate.statemachine.client.json.Json;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands that take a route in place of a shard. Each shard has a node of its own, so that they can differ. */
@Tag("release")
class RouteCommandsTest {
    private static final String UPGRADE = "quorate shards upgrade shop\n";

    sealed interface Call<R> extends Request<R> {}

    record Ping(String key) implements Call<String> {}

    private final Set<String> deployed = ConcurrentHashMap.newKeySet();

    private TableApplication build(String node) {
        Schema.Builder schema = Schema.builder("shop", Call.class).command(Ping.class, (it, state) -> it.key());
        return new TableApplication((deployed.contains(node) ? schema.version(2) : schema).build());
    }

    private void deploy(LocalCluster nodes, String node) throws IOException {
        deployed.add(node);
        nodes.start(node);
    }

    @Test
    void aRouteIsUpgradedOnlyAsAWholeAndOtherCommandsRunForEachShard(@TempDir Path directory) throws IOException {
        try (LocalCluster nodes =
                LocalCluster.daemons(directory, this::build).withHttp().init(1)) {
            nodes.start(2);
            nodes.run("nodes add " + nodes.address(2));
            nodes.run("shards create shop-1 --application shop --nodes n1");
            nodes.run("shards create shop-2 --application shop --nodes n2");
            nodes.apply("routes: {shop: {hash: [shop-1, shop-2]}}\n");
            assertThatEachShardAnswers(nodes);

            nodes.stopInOrder("n1");
            deploy(nodes, "n1");
            assertThat(nodes.run("shards upgrade shop")).contains("shop-1 is at apply version 1 already");
            assertThat(nodes.expect(ExitCode.REFUSED, "shards upgrade shop --apply-version 2")
                            .err())
                    .contains("no shard was upgraded: shard shop-2: n2");
            assertThat(nodes.run("shards upgrade shop --apply-version 2 --dry-run"))
                    .contains("shop-1 can go from apply version 1 to 2", "shop-2 cannot go");

            nodes.stopInOrder("n2");
            deploy(nodes, "n2");
            assertThatHttpTakesBoth(nodes);
            ManualPage.of("docs/application.md")
                    .outputOf(UPGRADE)
                    .orElseThrow()
                    .assertIsIn(nodes.run(UPGRADE.substring("quorate ".length()).strip()));

            assertThat(nodes.run("peers add shop " + nodes.address(1) + " --json"))
                    .contains("shop-1", "shop-2");
            nodes.run("peers promote shop n1");
            assertThat(nodes.run("leader transfer shop n1")).contains("shop-1 is led by n1", "shop-2 is led by n1");
            assertThat(nodes.run("peers remove shop n2")).contains("shop-2:").doesNotContain("n2");
        }
    }

    private static void assertThatEachShardAnswers(LocalCluster nodes) throws IOException {
        assertThat(nodes.run("leader show shop")).containsSubsequence("shop-1:\n  n1", "shop-2:\n  n2");
        assertThat(nodes.run("leader show shop-1")).startsWith("n1");
        for (String command :
                Set.of("verify", "snapshot take", "peers list", "standby list", "shards claim", "shards idempotency")) {
            assertThat(nodes.run(command + " shop")).contains("shop-1:", "shop-2:");
            assertThat(nodes.expect(ExitCode.NOT_FOUND, command + " shoe").err())
                    .contains("no shard 'shoe'");
        }

        nodes.run("slots create shop-2 audit");
        JsonNode shards = Json.MAPPER
                .readTree(nodes.expect(ExitCode.PARTLY, "slots pause shop audit --json")
                        .out())
                .get("shards");
        assertThat(shards.at("/0/error/kind").asString()).isEqualTo("refused");
        assertThat(shards.get(0).has("result")).isFalse();
        assertThat(shards.at("/1/result/shard").asString()).isEqualTo("shop-2");
        assertThat(nodes.expect(ExitCode.USAGE, "slots confirm shop audit 1").err())
                .contains("shop is a route");
        nodes.expect(ExitCode.USAGE, "slots create shop other --from 1");
        nodes.run("slots create shop-1 audit");
        nodes.run("slots drop shop audit --yes");
        assertThat(nodes.run("slots list shop")).contains("shop-1 has no slots", "shop-2 has no slots");
    }

    private static void assertThatHttpTakesBoth(LocalCluster nodes) {
        ApiCaller api = ApiCaller.of(nodes, "n1");
        String dryRun = "{\"dryRun\": true}";
        api.json("POST", "/api/v1/shards/shop/upgrade", dryRun).expect(200, "shop-2");
        api.json("POST", "/api/v1/shards/shop-1/upgrade", dryRun).expect(200, "shop-1");
        api.json("POST", "/api/v1/shards/shoe/upgrade", dryRun).expect(404, "shoe");
        api.json("POST", "/api/v1/shards/shop/upgrade", "{\"applyVersion\": 0}").expect(400, "applyVersion");
        api.json("POST", "/api/v1/shards/shop/upgrade", "{\"applyVersion\": 3}").expect(409, "no shard was upgraded");
    }
}
