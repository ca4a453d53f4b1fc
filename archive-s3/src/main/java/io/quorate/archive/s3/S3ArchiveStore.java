package io.quorate.archive.s3;

import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.archive.RemoteStore;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * An archive in a bucket, below a prefix. Each call outlasts 20 seconds of throttling or other passing failures, but fails at once if the
 * server denies it or has never been reached. Thread-safe.
 */
public final class S3ArchiveStore implements ArchiveStore, RemoteStore {
    private static final Pattern PLACE = Pattern.compile("s3://([\\w.-]+)(?:/+|\\z)(.*?)/*", Pattern.DOTALL);
    private static final int PRECONDITION_FAILED = 412;
    private static final Duration BASE_UPLOAD_TIMEOUT = Duration.ofSeconds(60);
    /** The slowest upload that is not taken for a stalled one. */
    private static final int MIN_BYTES_PER_SECOND = 32 << 10;

    private final String bucket;
    private final String prefix;
    private final S3Access access;
    private final S3Client client;
    private final IntFunction<Duration> uploadTimeout;

    /**
     * Connects at the first call.
     *
     * @param place {@code s3://BUCKET/PREFIX}, whose prefix is percent-encoded
     * @throws IllegalArgumentException if it is no such place, or has a query or a fragment
     */
    public S3ArchiveStore(URI place, S3Access access) {
        this(textOf(place), access, S3ArchiveStore::uploadTimeout, S3Retries.WINDOW);
    }

    /** @param uploadTimeout for all attempts together, by the size in bytes; a socket has no timeout for writes */
    S3ArchiveStore(String place, S3Access access, IntFunction<Duration> uploadTimeout, Duration retryWindow) {
        Matcher parts = PLACE.matcher(place);
        if (!parts.matches()) {
            throw notAPlace(place);
        }
        this.bucket = parts.group(1);
        this.prefix = parts.group(2).isEmpty() ? "" : parts.group(2) + "/";
        this.access = access;
        this.uploadTimeout = uploadTimeout;
        this.client = S3Clients.create(access, retryWindow);
    }

    /**
     * Returns the archive at {@code s3://BUCKET/PREFIX}. Every character of the prefix stands for itself, except that slashes at its ends
     * are ignored. It connects at the first call.
     *
     * @throws IllegalArgumentException if it is no such place
     */
    public static S3ArchiveStore at(String place, S3Access access) {
        return new S3ArchiveStore(place, access, S3ArchiveStore::uploadTimeout, S3Retries.WINDOW);
    }

    private static String textOf(URI place) {
        // A bucket such as backups.2026 is no host name, so URI knows it only as an authority.
        String bucket = place.getHost() != null ? place.getHost() : place.getAuthority();
        if (!"s3".equals(place.getScheme()) || bucket == null) {
            throw notAPlace(place.toString());
        }
        String text = "s3://" + bucket + place.getPath();
        if (place.getRawQuery() != null || place.getRawFragment() != null) {
            throw new IllegalArgumentException("the path of the URI '" + place + "' ends at '#' or '?'; write them as"
                    + " %23 and %3F, or name '" + text + "', which releases up to 0.3 used for it");
        }
        return text;
    }

    private static IllegalArgumentException notAPlace(String place) {
        return new IllegalArgumentException("'" + place + "' is no place such as s3://bucket/prefix");
    }

    private static Duration uploadTimeout(int bytes) {
        return BASE_UPLOAD_TIMEOUT.plusSeconds(bytes / MIN_BYTES_PER_SECOND);
    }

    private IOException failure(String what, SdkException e) {
        String code = e instanceof S3Exception s3 && s3.awsErrorDetails().errorCode() != null
                ? s3.awsErrorDetails().errorCode() + ": "
                : "";
        return new IOException(what + " in " + this + ": " + code + e.getMessage(), e);
    }

    @Override
    public boolean putIfAbsent(String name, Bytes content) throws IOException {
        byte[] body = content.toArray();
        try {
            client.putObject(
                    put -> put.bucket(bucket)
                            .key(prefix + name)
                            .ifNoneMatch("*")
                            .contentMD5(Md5Utils.md5AsBase64(body)) // required by buckets with Object Lock
                            .overrideConfiguration(call -> call.apiCallTimeout(uploadTimeout.apply(body.length))),
                    RequestBody.fromBytes(body));
            return true;
        } catch (SdkException e) {
            if (e instanceof S3Exception s3 && s3.statusCode() == PRECONDITION_FAILED) {
                // A retry finds its own object if an earlier attempt succeeded and only the answer was lost.
                boolean retried = e.numAttempts() == null || e.numAttempts() > 1;
                return retried && holds(name, content);
            }
            throw failure("object " + name + " cannot be written", e);
        }
    }

    private boolean holds(String name, Bytes content) throws IOException {
        try {
            return get(name).equals(content);
        } catch (NoSuchFileException e) {
            throw new IOException(
                    "object " + name + " in " + this + " was deleted while it was written, so its writer is unknown",
                    e);
        }
    }

    @Override
    public Bytes get(String name) throws IOException {
        try {
            return Bytes.wrap(client.getObjectAsBytes(get -> get.bucket(bucket).key(prefix + name))
                    .asByteArrayUnsafe());
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(this + "/" + name);
        } catch (SdkException e) {
            throw failure("object " + name + " cannot be read", e);
        }
    }

    @Override
    public List<String> list(String begin) throws IOException {
        try {
            return client.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix + begin)).contents().stream()
                    .map(S3Object::key)
                    .map(key -> key.substring(prefix.length()))
                    .sorted()
                    .toList();
        } catch (SdkException e) {
            throw failure("objects cannot be listed", e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
        } catch (SdkException e) {
            throw failure("object " + name + " cannot be removed", e);
        }
    }

    @Override
    public boolean hasEndpoint() {
        return access.endpoint().isPresent();
    }

    @Override
    public Optional<String> region() {
        return Optional.of(access.region()).filter(name -> !name.equals(S3Access.DEFAULT_REGION));
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix.replaceAll("/$", "");
    }
}
