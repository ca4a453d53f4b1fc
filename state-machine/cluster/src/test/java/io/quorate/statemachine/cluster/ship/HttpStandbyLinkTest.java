package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class HttpStandbyLinkTest {
    private static final ShipAnswer TAKEN =
            new ShipAnswer(Optional.empty(), "", "", new Lsn(7), 1, false, LogHistory.NONE);
    private static final byte[] BODY = TAKEN.encode().toArray();

    private final ShipSeal seal = new ShipSeal(new byte[32], InstantSource.system(), List.of());
    private volatile String address = "";

    private ShipAnswer ask(UnaryOperator<String> signatureByNonce) throws IOException {
        return ask(signatureByNonce, HttpShipping.BYTES, BODY);
    }

    private ShipAnswer ask(UnaryOperator<String> signatureByNonce, String type, byte[] body) throws IOException {
        return askOf(exchange -> {
            try (exchange) {
                Optional.ofNullable(signatureByNonce.apply(
                                exchange.getRequestHeaders().getFirst(ShipSeal.NONCE)))
                        .ifPresent(signature -> exchange.getResponseHeaders().set(ShipSeal.SIGNATURE, signature));
                exchange.getResponseHeaders().set("Content-Type", type);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    /** Of receivers with the key, whose refusals somebody on the way may change. */
    private ShipAnswer askOf(Supplier<ShipSeal> receivers, Consumer<Headers> onTheWay) throws IOException {
        return askOf(exchange -> {
            try (exchange) {
                ShipSeal receiver = receivers.get();
                UnaryOperator<String> header = exchange.getRequestHeaders()::getFirst;
                Headers answer = exchange.getResponseHeaders();
                if (receiver.objection(header).isPresent()) {
                    receiver.introduction(header).forEach(answer::set);
                    onTheWay.accept(answer);
                    exchange.sendResponseHeaders(401, -1);
                    return;
                }
                answer.set(ShipSeal.SIGNATURE, receiver.signAnswer(header.apply(ShipSeal.NONCE), BODY));
                answer.set("Content-Type", HttpShipping.BYTES);
                exchange.sendResponseHeaders(200, BODY.length);
                exchange.getResponseBody().write(BODY);
            }
        });
    }

    private ShipAnswer askOf(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", handler);
        server.start();
        address = "http://127.0.0.1:" + server.getAddress().getPort();
        try (StandbyLink link = HttpStandbyLink.connector(new HttpShipping(seal, Optional.empty()))
                .apply(address)) {
            ShipRequest request = new ShipRequest(
                    new ShardId("s1"), 0, Lsn.ZERO, LogRecord.sessionless(EntryKind.SHIPPED, Bytes.EMPTY));
            link.send(request).join();
            return link.send(request).join();
        } finally {
            server.stop(0);
        }
    }

    @Test
    void theReceiversTokenIsLearnedFromItsSignedRefusalAndNotForEver() throws IOException {
        Supplier<ShipSeal> anew = () -> new ShipSeal(new byte[32], InstantSource.system(), List.of());
        ShipSeal receiver = anew.get();
        assertThat(askOf(() -> receiver, headers -> {})).isEqualTo(TAKEN);
        assertThatThrownBy(() -> askOf(() -> receiver, headers -> headers.set(ShipSeal.RECEIVER, seal.token())))
                .hasMessageContaining("status 401");
        assertThatThrownBy(() -> askOf(anew, headers -> {})).hasMessageContaining("has to lead to one node");
    }

    @Test
    void aLinkEndsWhenAnotherProcessAnswersInThePlaceOfTheFirst() {
        ShipSeal first = new ShipSeal(new byte[32], InstantSource.system(), List.of());
        ShipSeal second = new ShipSeal(new byte[32], InstantSource.system(), List.of());
        AtomicInteger requests = new AtomicInteger();

        assertThatThrownBy(() -> askOf(() -> requests.incrementAndGet() <= 2 ? first : second, headers -> {}))
                .hasMessageContaining("another process answers now");
    }

    @Test
    void aReceiverWithAddressesAnswersOnlyWhatWasSentToOneOfThem() throws IOException {
        ShipSeal another = new ShipSeal(new byte[32], InstantSource.system(), List.of("http://127.0.0.1:1"));
        assertThatThrownBy(() -> askOf(() -> another, headers -> {})).hasMessageContaining("status 401");

        Map<String, ShipSeal> meant = new ConcurrentHashMap<>();
        Supplier<ShipSeal> atItsAddress = () ->
                meant.computeIfAbsent(address, own -> new ShipSeal(new byte[32], InstantSource.system(), List.of(own)));
        assertThat(askOf(atItsAddress, headers -> {})).isEqualTo(TAKEN);
    }

    @Test
    void aLongAnswerIsQuotedInPartAndALongerOneIsNotRead() {
        assertThatThrownBy(() -> ask(nonce -> null, "text/html", new byte[BoundedBody.MOST_BYTES]))
                .message()
                .hasSizeLessThan(1000)
                .contains("status 200");
        assertThatThrownBy(() -> ask(nonce -> null, HttpShipping.BYTES, new byte[BoundedBody.MOST_BYTES + 1]))
                .hasMessageContaining("more than 65536 bytes");
    }

    @Test
    void anAnswerCountsOnlyIfItIsSignedAsItIsAndForThisRequest() throws IOException {
        assertThat(ask(nonce -> seal.signAnswer(nonce, BODY))).isEqualTo(TAKEN);
        for (UnaryOperator<String> forged : List.<UnaryOperator<String>>of(
                nonce -> null,
                nonce -> seal.signAnswer(nonce, new byte[1]),
                nonce -> seal.signAnswer("0".repeat(32), BODY))) {
            assertThatThrownBy(() -> ask(forged)).hasMessageContaining("is not signed with the key");
        }
    }
}
