package io.quorate.statemachine.cluster.ship;

import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.resource.TaskThreads;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import javax.net.ssl.SSLParameters;

/** {@link StandbyLink} by requests to the port on which a node serves its pages: one after the other, since HTTP keeps no order. */
final class HttpStandbyLink implements StandbyLink {
    private static final Duration CONNECT = Duration.ofSeconds(5);

    private static final int QUOTED_BYTES = 300;
    /** Of one request; more receivers than these do not take turns by chance. */
    private static final int MOST_INTRODUCTIONS = 2;

    private final String address;
    private final URI uri;
    private final HttpShipping how;
    private final HttpConnections connections;
    private CompletableFuture<ShipAnswer> last = CompletableFuture.completedFuture(null);
    /** Token of who answered last. The first request of a link, which learns it, is a short one. */
    private volatile String receiver = ShipSeal.UNKNOWN_RECEIVER;

    /** Whether a process has answered. Like a connection, the link then ends with that process. */
    private volatile boolean bound;

    private HttpStandbyLink(String address, HttpShipping how, HttpConnections connections) {
        this.address = address;
        this.uri = URI.create(address + HttpShipping.PATH);
        this.how = how;
        this.connections = connections;
    }

    /** Makes links to {@code http://host:port} or with {@code https}. They share one client, which has threads and cannot be closed. */
    static Function<String, StandbyLink> connector(HttpShipping how) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT);
        how.tls().ifPresent(builder::sslContext);
        builder.sslParameters(new SSLParameters(null, new String[] {TlsFiles.PROTOCOL}));
        HttpConnections connections = new HttpConnections(builder::build, System::nanoTime);
        return address -> new HttpStandbyLink(address, how, connections);
    }

    @Override
    public CompletableFuture<ShipAnswer> send(ShipRequest request) {
        byte[] body = request.encode().toArray();
        last = last.thenCompose(before -> post(body, 0));
        return last;
    }

    private CompletableFuture<ShipAnswer> post(byte[] body, int introductions) {
        HttpRequest.Builder post = HttpRequest.newBuilder(uri)
                .timeout(connections.answerTimeout().plus(ShipWindow.transferTime(body.length)))
                .header("Content-Type", HttpShipping.BYTES)
                .header("Accept", HttpShipping.BYTES)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        Map<String, String> seal = how.seal().seal(body, receiver, address);
        seal.forEach(post::header);
        String nonce = seal.get(ShipSeal.NONCE);
        HttpClient client = connections.client();
        return CompletableFuture.supplyAsync(() -> exchange(client, post.build()), TaskThreads.AT_ONCE)
                .exceptionally(failure -> {
                    if (failure.getCause() instanceof HttpTimeoutException late
                            && !(late instanceof HttpConnectTimeoutException)) {
                        connections.timedOut(client);
                    }
                    throw new StandbyLostException(uri + ": " + rootOf(failure) + advice(failure), failure);
                })
                .thenCompose(response -> {
                    Optional<String> other = introduced(response, nonce);
                    if (other.isEmpty()) {
                        ShipAnswer answer = read(response, nonce);
                        bound = true;
                        return CompletableFuture.completedFuture(answer);
                    }
                    if (bound) { // The sender has checked only the process that answered first.
                        throw new StandbyLostException(uri + ": another process answers now, as after a restart");
                    }
                    if (introductions == MOST_INTRODUCTIONS) {
                        throw new StandbyLostException(
                                uri + ": another process answers each time; an address has to lead to one node");
                    }
                    receiver = other.get();
                    return post(body, introductions + 1);
                });
    }

    /** Blocks, because {@code sendAsync} delivers its answer through the common pool. */
    private static HttpResponse<byte[]> exchange(HttpClient client, HttpRequest request) {
        try {
            return client.send(request, _ -> new BoundedBody());
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    /** The token of a receiver that refused this very request, since it was sealed for another one. */
    private Optional<String> introduced(HttpResponse<byte[]> response, String nonce) {
        String signature = response.headers().firstValue(ShipSeal.SIGNATURE).orElse("");
        return response.headers()
                .firstValue(ShipSeal.RECEIVER)
                .filter(token -> how.seal().isIntroduction(nonce, token, signature));
    }

    /** A node that does not accept a certificate hangs up without a word. */
    private String advice(Throwable failure) {
        boolean away =
                failure.getCause() instanceof ConnectException || failure.getCause() instanceof HttpTimeoutException;
        return away || !uri.getScheme().equals("https")
                ? ""
                : "; if that stays so: each side needs TLS 1.3 and a certificate, signed by whom the other trusts";
    }

    private static String rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    }

    private ShipAnswer read(HttpResponse<byte[]> response, String nonce) {
        if (response.statusCode() == HttpURLConnection.HTTP_ENTITY_TOO_LARGE) { // a proxy cannot sign
            return ShipAnswer.refused(
                    RejectReason.TOO_LARGE, uri + " answers with status 413: the request is too large");
        }
        boolean answered = response.headers()
                .firstValue("Content-Type")
                .filter(HttpShipping.BYTES::equals)
                .isPresent();
        if (!answered) {
            throw new StandbyLostException(uri + " answers with status " + response.statusCode() + ": "
                    + new String(
                                    response.body(),
                                    0,
                                    Math.min(response.body().length, QUOTED_BYTES),
                                    StandardCharsets.UTF_8)
                            .strip());
        }
        String signature = response.headers().firstValue(ShipSeal.SIGNATURE).orElse("");
        if (!how.seal().isAnswer(nonce, response.body(), signature)) {
            throw new StandbyLostException(
                    uri + ": the answer is not signed with the key; does a proxy drop the header " + ShipSeal.SIGNATURE
                            + "?");
        }
        try {
            return ShipAnswer.decode(Bytes.wrap(response.body()));
        } catch (CorruptFormatException e) {
            throw new StandbyLostException(uri + " broke the protocol: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        last.cancel(true);
    }
}
