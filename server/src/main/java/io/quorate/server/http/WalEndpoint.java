package io.quorate.server.http;

import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import io.quorate.statemachine.cluster.ship.ShipSeal;
import io.quorate.statemachine.service.ShipService;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes what primaries send to the standbys of this node: {@code POST} with a {@link ShipRequest}, sealed by {@link ShipSeal}. Nothing of a
 * request that is refused has any effect.
 */
public final class WalEndpoint {
    /** Of a body: the largest entry that a shard may take, and what is around it. */
    private static final int MOST_BYTES = 8 << 20;

    /** Of senders that have shown the key, one for each shard at most. The pages have the other threads. */
    static final int MOST_AT_ONCE = 24;

    /** The most bytes of the bodies of those requests together. */
    static final int MAX_TOTAL_BYTES = 48 << 20;

    private static final Duration PATIENCE = Duration.ofMillis(4500);
    /** For a body that keeps arriving over a slow link. One that stalls ends at the server's idle timeout. */
    private static final Duration BODY_TIMEOUT = Duration.ofHours(2);

    /** Takes nothing. */
    public static final WalEndpoint CLOSED = new WalEndpoint(Optional.empty(), Optional::empty);

    private final Semaphore room = new Semaphore(MOST_AT_ONCE);
    private final Semaphore memory = new Semaphore(MAX_TOTAL_BYTES);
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

    private static HttpReply text(int status, String text) {
        return HttpReply.of(status, "text/plain; charset=utf-8", Bytes.utf8(text + "\n"));
    }

    /** Reads the body only if the sender has shown the key. Errors are plain text, which senders quote. */
    HttpReply take(HttpCall call) throws IOException {
        if (seal.isEmpty()) {
            return text(403, "nothing is taken here: the node's configuration has no 'shippingKey'");
        }
        UnaryOperator<String> headers = name -> call.header(name).orElse(null);
        Optional<String> objection = seal.get().objection(headers);
        if (objection.isPresent()) {
            return text(401, "refused: " + objection.get()).with(seal.get().introduction(headers));
        }
        if (!room.tryAcquire()) {
            return text(503, MOST_AT_ONCE + " requests are being answered; try again");
        }
        int bytes = call.bodyBytes(MOST_BYTES);
        if (!memory.tryAcquire(bytes)) {
            room.release();
            return text(
                    503,
                    "a body of up to " + bytes + " bytes does not fit into the " + MAX_TOTAL_BYTES
                            + " bytes that all requests share; try again");
        }
        try {
            HttpReply answer = takeOne(call, headers, call.read(MOST_BYTES + 1, BODY_TIMEOUT));
            return answer.with(
                    ShipSeal.SIGNATURE,
                    seal.get()
                            .signAnswer(
                                    headers.apply(ShipSeal.NONCE), answer.body().toArray()));
        } finally {
            memory.release(bytes);
            room.release();
        }
    }

    private HttpReply takeOne(HttpCall call, UnaryOperator<String> headers, byte[] body) {
        if (body.length > MOST_BYTES) {
            return text(413, "more than " + MOST_BYTES + " bytes");
        }
        if (!ShipSeal.isBodyOf(headers, body)) {
            return text(401, "refused: the signature does not match the body");
        }
        ShipRequest request;
        try {
            request = ShipRequest.decode(Bytes.wrap(body));
        } catch (CorruptFormatException e) {
            return text(400, "malformed: " + e.getMessage());
        }
        call.require(AccessRole.SHIPPER, request.shard());
        Optional<ShipService> standbys = service.get();
        return standbys.isEmpty()
                ? text(503, "the node serves no shards")
                : answer(standbys.get().take(request), headers.apply("Accept"));
    }

    private static HttpReply answer(CompletableFuture<ShipAnswer> taken, String accept) {
        ShipAnswer answer;
        try {
            answer = taken.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return text(503, "the node stops; it is not known what became of it");
        } catch (ExecutionException | TimeoutException e) {
            return text(504, "not known in time what became of it; send it again");
        }
        int status = answer.refusal().isPresent() ? 409 : 200;
        if (HttpShipping.BYTES.equals(accept)) {
            return HttpReply.of(status, HttpShipping.BYTES, answer.encode());
        }
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("taken", answer.refusal().isEmpty())
                .put("applied", answer.applied().value())
                .put("reason", answer.refusal().map(Enum::name).orElse(null))
                .put("message", answer.message());
        return HttpReply.of(status, HttpReply.JSON, Bytes.utf8(json + "\n"));
    }
}
