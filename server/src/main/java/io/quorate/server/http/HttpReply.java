package io.quorate.server.http;

import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;

/** A response, with either its whole body or the producer of a stream. */
public record HttpReply(int status, Map<String, String> headers, Bytes body, Optional<Consumer<HttpStream>> producer) {
    public static final String JSON = "application/json; charset=utf-8";

    public HttpReply {
        headers = Map.copyOf(headers);
    }

    public HttpReply(int status, Map<String, String> headers, Bytes body) {
        this(status, headers, body, Optional.empty());
    }

    /**
     * Returns a response that stays open, and that proxies are told not to buffer. The producer is called exactly once, even if the client
     * has gone, and must not block.
     */
    public static HttpReply stream(String contentType, Consumer<HttpStream> producer) {
        return new HttpReply(
                200,
                Map.of("Content-Type", contentType, "X-Accel-Buffering", "no"),
                Bytes.EMPTY,
                Optional.of(producer));
    }

    public static HttpReply of(int status, String contentType, Bytes body) {
        return new HttpReply(status, Map.of("Content-Type", contentType), body);
    }

    public static HttpReply empty(int status) {
        return new HttpReply(status, Map.of(), Bytes.EMPTY);
    }

    public HttpReply with(String header, String value) {
        return with(Map.of(header, value));
    }

    public HttpReply with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(more);
        return new HttpReply(status, all, body, producer);
    }

    HttpReply gzipped() {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            body.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new HttpReply(status, headers, Bytes.wrap(compressed.toByteArray())).with("Content-Encoding", "gzip");
    }
}
