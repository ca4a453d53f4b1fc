package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** The OpenAPI document of a table application passes openapi-generator's validator, and gives a client that works. */
@Tag("release")
class ServiceClientTest {
    /** The first build of the service. The other types are those of the second. */
    private static final class First {
        enum State {
            OPEN
        }

        record Line(String item) {}

        record Cart(String owner, List<Line> lines, State state) {}

        sealed interface Call<R> extends Request<R> {}

        record Fill(String owner) implements Call<Cart> {}

        record Save(String owner, Cart cart) implements Call<Cart> {}

        static final Table<Key, Cart> CARTS = Table.of("carts", Key.class, Cart.class);

        static final Schema SCHEMA = Schema.builder("carts", Call.class)
                .table(CARTS)
                .command(
                        Fill.class,
                        (it, state) -> state.put(CARTS, new Cart(it.owner(), List.of(new Line("tea")), State.OPEN)))
                .command(Save.class, (it, state) -> state.put(CARTS, it.cart()))
                .build();
    }

    enum State {
        OPEN,
        HELD
    }

    record Line(String item, int count) {}

    record Cart(String owner, List<Line> lines, State state, Optional<String> note, String coupon) {}

    sealed interface Call<R> extends Request<R> {}

    record Fill(String owner) implements Call<Cart> {}

    record Save(String owner, Cart cart) implements Call<Cart> {}

    record Key(String owner) {}

    private static final Table<Key, Cart> CARTS = Table.of("carts", Key.class, Cart.class);

    private static final Schema GROWN = Schema.builder("carts", Call.class)
            .table(CARTS)
            .command(
                    Fill.class,
                    (it, state) -> state.put(
                            CARTS,
                            new Cart(
                                    it.owner(),
                                    List.of(new Line("tea", 2)),
                                    state.version() == 1 ? State.OPEN : State.HELD,
                                    Optional.empty(),
                                    "half")))
            .command(Save.class, (it, state) -> state.put(CARTS, it.cart()))
            .version(2)
            .added(Cart.class, "note", "coupon")
            .added(Line.class, "count")
            .added(State.class, "HELD")
            .build();

    @Test
    @SuppressWarnings("unchecked")
    void aGeneratedClientReadsAndSavesRowsThatHaveGainedFieldsAndConstants(@TempDir Path directory) throws Exception {
        AtomicReference<Schema> build = new AtomicReference<>(First.SCHEMA);
        try (LocalCluster nodes = LocalCluster.servers(
                        directory, node -> node.application(() -> new TableApplication(build.get())))
                .withHttp()
                .init(1)) {
            nodes.run("shards create shop --application carts");
            ApiCaller api = ApiCaller.of(nodes, "n1");
            String document = api.get("shards/shop/openapi.json").expect(200).text();

            try (URLClassLoader client = new OpenApiGenerator(directory, document).compileAsTheManual("OldCaller")) {
                UnaryOperator<String> caller = (UnaryOperator<String>)
                        client.loadClass("OldCaller").getConstructor().newInstance();
                assertThat(caller.apply(api.origin())).isEqualTo("2 null");

                nodes.stopInOrder("n1");
                build.set(GROWN);
                nodes.start(1);
                nodes.eventually("tables list shop");
                assertThat(caller.apply(api.origin())).isEqualTo("2 null");

                nodes.run("shards upgrade shop");

                assertThat(caller.apply(api.origin())).isEqualTo("2 {coupon=half}");
            }
        }
    }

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

            try (URLClassLoader client = generator.compileAsTheManual("WalletCaller")) {
                String sample = Wallets.SAMPLE.replace('\'', '"');
                List<String> seen = ((BiFunction<String, String, List<String>>) client.loadClass("WalletCaller")
                                .getConstructor()
                                .newInstance())
                        .apply(api.origin(), sample);

                assertThat(seen.get(7)).isEqualTo("9007199254740993 []");
                assertThat(seen.subList(0, 6))
                        .containsExactly(
                                "9007199254740993", "9007199254740991", "null", "bob", "9007199254740993", "no-funds");
                // The client leaves out a null, and has no types for the parts of a pair.
                String expected = sample.replace("},1]", "},1.0]");
                assertThat(ApiCaller.parse(seen.get(6).getBytes(StandardCharsets.UTF_8)))
                        .isEqualTo(((ObjectNode) ApiCaller.parse(expected.getBytes(StandardCharsets.UTF_8)))
                                .without("limit"));
            }
        }
    }
}
