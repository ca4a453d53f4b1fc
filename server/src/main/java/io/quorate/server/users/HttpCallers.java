package io.quorate.server.users;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.Issuer;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Sha256;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Identifies the callers of one HTTP port. A user's token is checked once on the executor, and then found by its digest, until the policy or
 * the issuer's keys change. Thread-safe; no method blocks.
 */
public final class HttpCallers {
    /** How often the owner calls {@link #poll}. */
    public static final Duration POLL_PERIOD = IssuerKeys.PAUSE.dividedBy(2);

    private static final int MAX_CHECKS = 4096;

    /** Strangers can make requests wait for keys, so those have a limit apart from that of the checks. */
    private static final int MAX_WAITS_FOR_KEYS = 512;

    private static final long WAIT_SECONDS = 7;

    private final Supplier<AccessControl> access;
    private final boolean development;
    private final Executor executor;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final CheckedTokens checked;
    private final Semaphore checks = new Semaphore(MAX_CHECKS);
    private final Semaphore waitsForKeys = new Semaphore(MAX_WAITS_FOR_KEYS);
    private final Map<URI, IssuerKeys> keys = new ConcurrentHashMap<>();
    private volatile Optional<Path> directory = Optional.empty();

    /**
     * @param development whether a port without a policy believes {@link DevTokens}
     * @param executor its tasks may block
     */
    public HttpCallers(
            Supplier<AccessControl> access,
            boolean development,
            HeapShares heap,
            Executor executor,
            InstantSource clock,
            LongSupplier nanos) {
        this.access = access;
        this.development = development;
        this.executor = executor;
        this.clock = clock;
        this.nanos = nanos;
        this.checked = new CheckedTokens(heap.bytesOf(HeapShares.Share.HTTP_TOKENS));
    }

    /** @throws IllegalArgumentException unless the file is a JSON Web Key Set with a public key */
    public static void checkKeyFile(Path file) {
        try {
            IssuerKeys.publicKeysOf(IssuerKeys.readFile(file));
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read: " + e, e);
        } catch (ParseException e) {
            throw new IllegalArgumentException(file + " is not a JSON Web Key Set: " + e.getMessage(), e);
        }
    }

    /** Begins to accept users. The directory gets copies of the issuers' keys, so the node must own it by now. */
    public void acceptUsers(Path keyDirectory) {
        directory = Optional.of(keyDirectory);
        poll();
    }

    /** Keeps the keys of the policy's issuers recent, so that a node has them before its first user comes, and before an outage. */
    public void poll() {
        List<Issuer> issuers = access.get().policy().map(AccessPolicy::issuers).orElse(List.of());
        keys.keySet().retainAll(issuers.stream().map(Issuer::keys).toList());
        if (directory.isPresent()) {
            issuers.forEach(issuer -> keysOf(issuer).poll());
        }
    }

    private IssuerKeys keysOf(Issuer issuer) {
        return keys.computeIfAbsent(
                issuer.keys(), address -> new IssuerKeys(address, directory.orElseThrow(), executor, nanos));
    }

    /**
     * Identifies the sender of a request. The future is already complete unless a user's token has to be checked, and it never fails.
     *
     * @return gives the identity under the policy, the keys and the time of each later moment
     */
    public CompletableFuture<Supplier<Identity>> identify(
            Optional<X509Certificate> certificate, Optional<String> authorization) {
        Supplier<Identity> listed = () -> Identity.of(access.get().identify(certificate, authorization));
        Optional<String> bearer = authorization.flatMap(AccessControl::bearerToken);
        Optional<AccessPolicy> policy = access.get().policy();
        if (bearer.isEmpty() || policy.isEmpty() && !development) {
            return CompletableFuture.completedFuture(listed);
        }
        String token = bearer.get();
        if (policy.isEmpty()) {
            return fixed(DevTokens.identify(token));
        } else if (token.startsWith(DevTokens.PREFIX)) {
            return fixed(Identity.invalid("only 'quorate dev' accepts a token that begins with 'dev:'"));
        } else if (token.indexOf('.') < 0) {
            return CompletableFuture.completedFuture(listed);
        }
        UserToken user = new UserToken(token);
        if (user.isChecked(policy.get())) {
            return CompletableFuture.completedFuture(user);
        }
        return listed.get().caller().authenticated() ? CompletableFuture.completedFuture(listed) : check(user);
    }

    private static CompletableFuture<Supplier<Identity>> fixed(Identity identity) {
        return CompletableFuture.completedFuture(() -> identity);
    }

    private CompletableFuture<Supplier<Identity>> check(UserToken user) {
        if (directory.isEmpty()) {
            return fixed(Identity.undecided("the node is starting, and accepts no users yet"));
        } else if (!checks.tryAcquire()) {
            return fixed(Identity.undecided("the node is already checking " + MAX_CHECKS + " tokens"));
        }
        return CompletableFuture.supplyAsync(user::check, executor)
                .whenComplete((_, _) -> checks.release())
                .thenCompose(verdict -> verdict instanceof TokenVerdict.Unverified unverified
                        ? checkWithNewKeys(user, unverified.source())
                        : settle(user, verdict));
    }

    private CompletableFuture<Supplier<Identity>> checkWithNewKeys(UserToken user, IssuerKeys source) {
        Identity unread = Identity.undecided(
                "no known key fits the token, and the issuer's keys cannot be read now; the node's log says why");
        CompletableFuture<Void> read = source.readAgain();
        if (source.isFailing()) {
            return fixed(unread);
        } else if (!waitsForKeys.tryAcquire()) {
            return fixed(Identity.undecided(MAX_WAITS_FOR_KEYS + " requests are already waiting for an issuer's keys"));
        }
        return read.orTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(_ -> user.check(), executor)
                .whenComplete((_, _) -> waitsForKeys.release())
                .thenCompose(verdict -> verdict instanceof TokenVerdict.Unverified && source.isFailing()
                        ? fixed(unread)
                        : settle(user, verdict))
                .exceptionallyCompose(_ -> fixed(unread));
    }

    private CompletableFuture<Supplier<Identity>> settle(UserToken user, TokenVerdict verdict) {
        return verdict instanceof TokenVerdict.Valid
                ? CompletableFuture.completedFuture(user)
                : fixed(identityOf(verdict));
    }

    private Identity identityOf(TokenVerdict verdict) {
        return switch (verdict) {
            case TokenVerdict.Invalid(String reason) -> Identity.invalid(reason);
            case TokenVerdict.Unverified unverified
            when unverified.source().known().isEmpty() ->
                Identity.undecided("the node has not read the issuer's keys yet");
            case TokenVerdict.Unverified unverified -> Identity.invalid(unverified.reason());
            case TokenVerdict.Valid valid ->
                TokenCheck.flawOfExpiry(valid.expiry(), clock.instant())
                        .map(Identity::invalid)
                        .orElseGet(() -> Identity.of(valid.caller()));
        };
    }

    /** The token of one request. A watch asks it for as long as it runs, and so ends when the token expires or loses its key. */
    private final class UserToken implements Supplier<Identity> {
        private final String token;
        private final Bytes digest;
        private volatile Optional<TokenVerdict.Valid> last;

        UserToken(String token) {
            this.token = token;
            this.digest = Bytes.wrap(Sha256.of(Bytes.utf8(token)));
            this.last = checked.find(digest);
        }

        boolean isChecked(AccessPolicy policy) {
            return last.filter(valid -> valid.restsOn(policy)).isPresent();
        }

        /** Another request may have checked the same token in the meantime. */
        TokenVerdict check() {
            AccessPolicy policy = access.get().policy().orElseThrow();
            Optional<TokenVerdict.Valid> shared = checked.find(digest).filter(valid -> valid.restsOn(policy));
            TokenVerdict verdict = shared.isPresent()
                    ? shared.get()
                    : TokenCheck.of(token, policy, HttpCallers.this::keysOf, clock.instant());
            if (verdict instanceof TokenVerdict.Valid valid) {
                checked.add(digest, valid);
                last = Optional.of(valid);
            }
            return verdict;
        }

        @Override
        public Identity get() {
            return identityOf(isChecked(access.get().policy().orElseThrow()) ? last.orElseThrow() : check());
        }
    }
}
