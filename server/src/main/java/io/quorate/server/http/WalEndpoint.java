package io.quorate.server.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import io.quorate.statemachine.service.ShipService;
import io.quorate.statemachine.ship.HttpShipping;
import io.quorate.statemachine.ship.ShipSeal;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Takes what primaries send to the standbys of this node: {@code POST} with a {@link ShipRequest}, sealed by {@link ShipSeal}. Nothing of a
 * request that is refused has any effect.
 */
public final class WalEndpoint {
    /** Of a body: the largest entry that a shard may take, and what is around it. */
    private static final int MOST_BYTES = 8 << 20;

    /** Of senders that have shown the key, one for each shard at most. The pages have the other threads. */
    private static final int MOST_AT_ONCE = NodeHttpServer.THREADS - 8;

    /** The server's time for an answer runs from the end of the request; then it hangs up without a word. */
    private static final Duration PATIENCE =
            Duration.ofSeconds(NodeHttpServer.RESPONSE_SECONDS).minusMillis(500);

    /** Takes nothing. */
    public static final WalEndpoint CLOSED = new WalEndpoint(Optional.empty(), Optional::empty);

    private final Semaphore room = new Semaphore(MOST_AT_ONCE);
    private final Optional<ShipSeal> seal;
    private final Supplier<Optional<ShipService>> service;

    /**
     * @param seal with the key that senders have; empty to take nothing
     * @param service empty while the node serves no shard
     */
    public WalEndpoint(Optional<ShipSeal> seal, Supplier<Optional<ShipService>> service) {
        this.seal = seal;
        this.service = service;
    }

    /** What is answered: a status and a body. */
    record Answer(int status, String type, byte[] body) {
        static Answer text(int status, String text) {
            return new Answer(status, "text/plain; charset=utf-8", (text + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /** @param body of the request; read only if the sender has shown the key */
    Answer take(HttpExchange exchange, InputStream body) throws IOException {
        if (seal.isEmpty()) {
            return Answer.text(403, "nothing is taken here: the node's configuration has no 'shippingKey'");
        }
        Optional<String> objection = seal.get().objection(exchange.getRequestHeaders()::getFirst);
        if (objection.isPresent()) {
            seal.get().introduction(exchange.getRequestHeaders()::getFirst).forEach(exchange.getResponseHeaders()::set);
            return Answer.text(401, "refused: " + objection.get());
        }
        if (!room.tryAcquire()) {
            return Answer.text(503, MOST_AT_ONCE + " requests are being answered; try again");
        }
        try {
            Answer answer = takeOne(exchange, body);
            String nonce = exchange.getRequestHeaders().getFirst(ShipSeal.NONCE);
            exchange.getResponseHeaders().set(ShipSeal.SIGNATURE, seal.get().signAnswer(nonce, answer.body()));
            return answer;
        } finally {
            room.release();
        }
    }

    private Answer takeOne(HttpExchange exchange, InputStream in) throws IOException {
        byte[] body = in.readNBytes(MOST_BYTES + 1);
        if (body.length > MOST_BYTES) {
            return Answer.text(413, "more than " + MOST_BYTES + " bytes");
        }
        if (!ShipSeal.isBodyOf(exchange.getRequestHeaders()::getFirst, body)) {
            return Answer.text(401, "refused: the signature does not match the body");
        }
        ShipRequest request;
        try {
            request = ShipRequest.decode(Bytes.wrap(body));
        } catch (CorruptFormatException e) {
            return Answer.text(400, "malformed: " + e.getMessage());
        }
        Optional<ShipService> standbys = service.get();
        return standbys.isEmpty()
                ? Answer.text(503, "the node serves no shards")
                : answer(
                        standbys.get().take(request),
                        exchange.getRequestHeaders().getFirst("Accept"));
    }

    private static Answer answer(CompletableFuture<ShipAnswer> taken, String accept) {
        ShipAnswer answer;
        try {
            answer = taken.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answer.text(503, "the node stops; it is not known what became of it");
        } catch (ExecutionException | TimeoutException e) {
            return Answer.text(504, "not known in time what became of it; send it again");
        }
        int status = answer.refusal().isPresent() ? 409 : 200;
        if (HttpShipping.BYTES.equals(accept)) {
            return new Answer(status, HttpShipping.BYTES, answer.encode().toArray());
        }
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("taken", answer.refusal().isEmpty())
                .put("applied", answer.applied().value())
                .put("reason", answer.refusal().map(Enum::name).orElse(null))
                .put("message", answer.message());
        return new Answer(status, "application/json; charset=utf-8", (json + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
