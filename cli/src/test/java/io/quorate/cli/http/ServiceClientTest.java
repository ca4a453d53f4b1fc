package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.fixture.LocalCluster;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The OpenAPI document of a table application passes openapi-generator's validator, and gives a client that works. */
@Tag("release")
class ServiceClientTest {
    @Test
    @SuppressWarnings("unchecked")
    void aGeneratedClientCallsEachRequest(@TempDir Path directory) throws Exception {
        try (LocalCluster nodes = LocalCluster.servers(directory, node -> node.application(Wallets::new))
                .withHttp()
                .init(1)) {
            nodes.run("shards create bank --application wallets");
            ApiCaller api = ApiCaller.of(nodes, "n1");
            OpenApiGenerator generator = new OpenApiGenerator(
                    directory, api.get("shards/bank/openapi.json").expect(200).text());
            assertThat(generator.run("validate -i api.json")).doesNotContain("Errors");

            try (URLClassLoader client = generator.compile("WalletCaller")) {
                String sample = Wallets.SAMPLE.replace('\'', '"');
                List<String> seen = ((BiFunction<String, String, List<String>>) client.loadClass("WalletCaller")
                                .getConstructor()
                                .newInstance())
                        .apply(api.origin(), sample);

                assertThat(seen.subList(0, 6))
                        .containsExactly(
                                "9007199254740993", "9007199254740991", "null", "bob", "9007199254740993", "no-funds");
                // The client leaves out a null.
                assertThat(ApiCaller.parse(seen.get(6).getBytes(StandardCharsets.UTF_8)))
                        .isEqualTo(((ObjectNode) ApiCaller.parse(sample.getBytes(StandardCharsets.UTF_8)))
                                .without("limit"));
            }
        }
    }
}
