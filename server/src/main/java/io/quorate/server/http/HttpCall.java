package io.quorate.server.http;

import io.quorate.server.users.HttpCallers;
import io.quorate.server.users.Identity;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Attributes;

/** A request that has matched a route. Its methods throw {@link HttpProblem} for bad input. Used by one thread at a time. */
public final class HttpCall {
    /** The only parameter that may be given several times. */
    private static final String REPEATABLE = "key";

    private final Request request;
    private final Executor executor;
    private final HttpRoute route;
    private final RequestGuard guard;
    private final AnswerBudget answers;
    private final Caller caller;
    private final Identity identity;
    private final Supplier<Identity> currentIdentity;
    /** The variables of the path and the query's parameters, still percent-encoded. */
    private final Map<String, String> parameters;

    /** The values of {@link #REPEATABLE} after its first, still percent-encoded. */
    private final List<String> repeats = new ArrayList<>(0);

    private Bytes body = Bytes.EMPTY;
    private CallTag tag = CallTag.NONE;

    /** @param sender gives the sender's identity at each moment */
    HttpCall(
            Request request,
            HttpRoute route,
            Map<String, String> variables,
            Supplier<Identity> sender,
            RequestGuard guard,
            AnswerBudget answers) {
        this.request = request;
        this.answers = answers;
        this.executor =
                request.getConnectionMetaData().getConnector().getServer().getThreadPool();
        this.route = route;
        this.guard = guard;
        this.parameters = new HashMap<>(variables);
        String address = Objects.requireNonNullElse(Request.getRemoteAddr(request), "an unknown address");
        this.currentIdentity = () -> sender.get().from(address);
        this.identity = currentIdentity.get();
        this.caller = identity.caller();
    }

    /**
     * Identifies the sender of a request by its certificate and its token.
     *
     * @param crossOrigin whether a page of another origin has sent it, to which the browser's certificate lends nothing
     */
    static CompletableFuture<Supplier<Identity>> senderOf(Request request, boolean crossOrigin, HttpCallers callers) {
        Optional<X509Certificate> certificate = Optional.ofNullable(request.getConnectionMetaData()
                        .getConnection()
                        .getEndPoint()
                        .getSslSessionData())
                .filter(_ -> !crossOrigin)
                .map(EndPoint.SslSessionData::peerCertificates)
                .flatMap(chain -> Arrays.stream(chain).findFirst());
        return callers.identify(certificate, header(request, "Authorization"));
    }

    Identity identity() {
        return identity;
    }

    HttpRoute route() {
        return route;
    }

    /** Returns the host and port that the client has asked for. */
    String host() {
        return HttpVersions.hostOf(request);
    }

    /** Returns what the requests of one connection share. */
    Attributes connection() {
        return request.getConnectionMetaData();
    }

    /** Returns the path as it was sent. */
    public String path() {
        return request.getHttpURI().getPath();
    }

    /** Returns the server's threads, for work that takes a while but does not wait for the cluster. */
    public Executor executor() {
        return executor;
    }

    public Caller caller() {
        return caller;
    }

    /** Returns a problem without the stored values that the caller may not read now. Any thread may call this. */
    public HttpProblem shown(HttpProblem problem) {
        return problem.shownTo(
                guard.asReaderOfData(currentIdentity.get().caller()),
                guard.access().disclosure());
    }

    /** Does the same for the messages in a reply. The lanes that carry data have none, and their values stay as they are. */
    HttpReply shown(HttpReply reply) {
        if (route.lane().carriesData() || !HttpReply.JSON.equals(reply.headers().get("Content-Type"))) {
            return reply;
        }
        Bytes json = guard.access().disclosure().jsonShownTo(guard.asReaderOfData(caller), reply.body());
        return new HttpReply(reply.status(), reply.headers(), json, reply.producer());
    }

    /** Returns the name under which the node's limits count the caller: that of its user, certificate or token, or else its IP address. */
    public String account() {
        return caller.authenticated() ? caller.name() : caller.address().orElseThrow();
    }

    /** Asks for the memory to read a result from the shard or route of the path. Any thread may call this. */
    public AnswerBudget.Hold reserve(long estimatedBytes) {
        return answers.reserve(account(), text("shard").orElse(""), estimatedBytes);
    }

    /** Returns the caller's identity, for a check in another cluster. */
    public Credential credential() {
        return Credential.of(caller, guard.access());
    }

    /** Demands a role in the route's scope. */
    public void require(AccessRole role) {
        guard.require(this, role);
    }

    /** Demands a role on a shard that the body names, or that a route leads to. */
    public void require(AccessRole role, ShardId shard) {
        guard.require(this, identity, role, shard);
    }

    /** Demands a role under the policy that is in force now, so that a revocation or an expiry ends a stream. Any thread may call this. */
    public void reauthorize(AccessRole role, ShardId shard) {
        guard.require(this, currentIdentity.get(), role, shard);
    }

    /** Writes an action to the audit log under the caller's name. */
    public void audit(String action) {
        guard.access().audit(caller, action);
    }

    /** Returns why the caller may not administer the cluster, if that is so. */
    public Optional<String> whyNotOperator() {
        return guard.whyNotOperator(caller);
    }

    /** Describes the request for the audit log, which must not hold keys. */
    String describe() {
        String shown = route.lane() == Lane.KEYS
                ? route.path().replace("{shard}", parameters.getOrDefault("shard", ""))
                : path();
        return request.getMethod() + " " + shown;
    }

    /** Returns a header; repeated ones are joined with commas. */
    public Optional<String> header(String name) {
        return header(request, name);
    }

    private static Optional<String> header(Request request, String name) {
        List<String> values = request.getHeaders().getValuesList(name);
        return values.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", values));
    }

    /** Returns a variable of the path or a parameter of the query. */
    public Optional<Bytes> bytes(String name) {
        return Optional.ofNullable(parameters.get(name)).map(raw -> percentDecode(name, raw));
    }

    /** Returns each value of the variable or parameter {@code key}. */
    public List<Bytes> keys() {
        return Stream.concat(bytes(REPEATABLE).stream(), repeats.stream().map(raw -> percentDecode(REPEATABLE, raw)))
                .toList();
    }

    public Optional<String> text(String name) {
        return bytes(name).map(Bytes::utf8);
    }

    public Optional<Long> number(String name, long min, long max) {
        return text(name).map(text -> {
            if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
                throw HttpProblem.invalid(
                        "'" + name + "' must be a number from " + min + " to " + max + ", not '" + text + "'");
            }
            return Long.parseLong(text);
        });
    }

    /** Returns the id and the trace with which a command or a query of tables goes to its shard. */
    public CallTag tag() {
        return tag;
    }

    void tag(CallTag ofCall) {
        tag = ofCall;
    }

    /** Returns a variable of the path, still percent-encoded. */
    String asSent(String variable) {
        return parameters.getOrDefault(variable, "");
    }

    public Bytes body() {
        return body;
    }

    /** Refuses unknown parameters, because a misspelled one would silently change what the request means. */
    void readQuery() {
        for (String pair :
                Objects.requireNonNullElse(request.getHttpURI().getQuery(), "").split("&")) {
            if (pair.isEmpty()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            if (!route.parameters().contains(parts[0])) {
                throw HttpProblem.invalid(
                        "unknown parameter '" + parts[0] + "'; this route takes " + new TreeSet<>(route.parameters()));
            }
            String value = parts.length == 2 ? parts[1].replace('+', ' ') : "";
            if (parameters.putIfAbsent(parts[0], value) != null) {
                if (!parts[0].equals(REPEATABLE)) {
                    throw HttpProblem.invalid("parameter '" + parts[0] + "' is given twice");
                }
                repeats.add(value);
            }
        }
    }

    /** Returns the most bytes that the body can have, and refuses a body that its headers rule out. */
    int checkBody() {
        if (header("Content-Encoding")
                .filter(coding -> !coding.equalsIgnoreCase("identity"))
                .isPresent()) {
            throw new HttpProblem(415, "UNSUPPORTED_MEDIA_TYPE", "send the body without a Content-Encoding");
        }
        int limit = route.lane().maxBodyBytes;
        if (request.getLength() > limit) {
            throw BodyReader.tooLarge(limit);
        }
        return bodyBytes(limit);
    }

    /** Returns the declared length of the body, or the limit if the length is greater or unknown. */
    int bodyBytes(int limit) {
        return HttpVersions.hasUndeclaredBody(request)
                ? limit
                : (int) Math.max(0, Math.min(limit, request.getLength()));
    }

    CompletableFuture<Void> readBody() {
        return BodyReader.read(request, route.lane().maxBodyBytes).thenAccept(read -> body = read);
    }

    /** Reads the start of the body, and aborts the request if that takes longer than the timeout. */
    byte[] read(int maxBytes, Duration timeout) throws IOException {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        HttpVersions.abortUnless(ended, timeout, request);
        InputStream in = Request.asInputStream(request);
        try {
            return in.readNBytes(maxBytes);
        } finally {
            ended.complete(null);
        }
    }

    private static Bytes percentDecode(String name, String raw) {
        // Jetty has replaced raw bytes that are not UTF-8, so different keys would become the same.
        if (raw.indexOf(0xFFFD) >= 0) {
            throw HttpProblem.invalid("'" + name + "' has bytes that must be percent-encoded");
        }
        byte[] in = raw.getBytes(StandardCharsets.UTF_8);
        if (raw.indexOf('%') < 0) {
            return Bytes.wrap(in);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(in.length);
        for (int i = 0; i < in.length; i++) {
            if (in[i] != '%') {
                out.write(in[i]);
            } else if (i + 2 < in.length && HexFormat.isHexDigit(in[i + 1]) && HexFormat.isHexDigit(in[i + 2])) {
                out.write(HexFormat.fromHexDigit(in[i + 1]) << 4 | HexFormat.fromHexDigit(in[i + 2]));
                i += 2;
            } else {
                throw HttpProblem.invalid(
                        "'" + name + "' has a % without two hexadecimal digits; write a percent sign as %25");
            }
        }
        return Bytes.wrap(out.toByteArray());
    }
}
