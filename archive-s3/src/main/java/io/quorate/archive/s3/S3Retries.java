package io.quorate.archive.s3;

import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.retries.api.AcquireInitialTokenRequest;
import software.amazon.awssdk.retries.api.AcquireInitialTokenResponse;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RecordSuccessRequest;
import software.amazon.awssdk.retries.api.RecordSuccessResponse;
import software.amazon.awssdk.retries.api.RefreshRetryTokenRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenResponse;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.retries.api.RetryToken;
import software.amazon.awssdk.retries.api.TokenAcquisitionFailedException;

/**
 * The SDK's standard retries, limited by time instead of by their number. The SDK decides which failures pass, and how long to pause.
 * Failures that suggest wrong settings get only a few attempts. One instance serves one client. Thread-safe.
 */
final class S3Retries implements RetryStrategy {
    /** How long a request is retried after its first failure. It is below the commands' default timeout, so that they name the cause. */
    static final Duration WINDOW = Duration.ofSeconds(20);

    static final int MIN_ATTEMPTS = 3;

    /** The window ends long before this many attempts. */
    private static final int MAX_ATTEMPTS = 100;

    /** The SDK does not retry 408 or 409. With 409, S3 says that another operation on the key was under way, not that the key exists. */
    private static final Set<Integer> ALSO_PASSING = Set.of(408, 409);

    /** The SDK retries these if the clocks differ, which its first retry corrects. */
    private static final Set<Integer> DENIED = Set.of(401, 403);

    private static final List<Class<? extends Exception>> WRONG_ENDPOINT = List.of(
            UnknownHostException.class,
            ConnectException.class,
            NoRouteToHostException.class,
            InterruptedIOException.class,
            SSLException.class,
            XMLStreamException.class);

    private final RetryStrategy standard;
    private final Duration window;

    /** Whether the server has ever answered. Until then, one that cannot be reached or understood is taken for a wrong endpoint. */
    private volatile boolean answered;

    /** @param firstFailureNanos meaningless while {@code failures} is 0 */
    private record Attempts(RetryToken standard, int failures, long firstFailureNanos) implements RetryToken {}

    S3Retries(Duration window) {
        BackoffStrategy pauses =
                BackoffStrategy.exponentialDelayHalfJitter(window.dividedBy(100), window.dividedBy(10));
        this.window = window;
        this.standard = AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(MAX_ATTEMPTS)
                // Parallel requests would use up the retry quota while the server throttles, and then fail at once.
                .circuitBreakerEnabled(false)
                .backoffStrategy(pauses)
                .throttlingBackoffStrategy(pauses)
                .retryOnException(failure ->
                        failure instanceof SdkServiceException answer && ALSO_PASSING.contains(answer.statusCode()))
                // The JDK's parser hides that a listing's connection broke, so the SDK would not retry it.
                .retryOnExceptionOrCauseInstanceOf(XMLStreamException.class)
                .build();
    }

    @Override
    public AcquireInitialTokenResponse acquireInitialToken(AcquireInitialTokenRequest request) {
        AcquireInitialTokenResponse first = standard.acquireInitialToken(request);
        return AcquireInitialTokenResponse.create(new Attempts(first.token(), 0, 0), first.delay());
    }

    @Override
    public RefreshRetryTokenResponse refreshRetryToken(RefreshRetryTokenRequest request) {
        Attempts before = (Attempts) request.token();
        Throwable failure = request.failure();
        if (failure instanceof SdkServiceException) {
            answered = true;
        }
        long now = System.nanoTime();
        long since = before.failures() == 0 ? now : before.firstFailureNanos();
        int failures = before.failures() + 1;
        if (failures >= MIN_ATTEMPTS && (now - since >= window.toNanos() || suggestsWrongSettings(failure))) {
            throw new TokenAcquisitionFailedException("gave up after " + failures + " attempts", before, failure);
        }
        RefreshRetryTokenResponse next = standard.refreshRetryToken(
                request.toBuilder().token(before.standard()).build());
        return RefreshRetryTokenResponse.create(new Attempts(next.token(), failures, since), next.delay());
    }

    private boolean suggestsWrongSettings(Throwable failure) {
        if (failure instanceof SdkServiceException answer) {
            return DENIED.contains(answer.statusCode());
        }
        return !answered
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause -> WRONG_ENDPOINT.stream().anyMatch(type -> type.isInstance(cause)));
    }

    @Override
    public RecordSuccessResponse recordSuccess(RecordSuccessRequest request) {
        answered = true;
        return standard.recordSuccess(RecordSuccessRequest.create(((Attempts) request.token()).standard()));
    }

    @Override
    public int maxAttempts() {
        return MAX_ATTEMPTS;
    }

    /** The standard strategy has the client's conditions already. */
    @Override
    public boolean useClientDefaults() {
        return false;
    }

    /** A copy would lose the window. The SDK makes one only to add its defaults. */
    @Override
    public Builder<?, ?> toBuilder() {
        throw new UnsupportedOperationException("the retries of an archive's client cannot be reconfigured");
    }
}
