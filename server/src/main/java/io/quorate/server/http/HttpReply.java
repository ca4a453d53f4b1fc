package io.quorate.server.http;

import io.quorate.wal.log.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/** A complete response. */
public record HttpReply(int status, Map<String, String> headers, Bytes body) {
    public static final String JSON = "application/json; charset=utf-8";

    public HttpReply {
        headers = Map.copyOf(headers);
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
        return new HttpReply(status, all, body);
    }

    HttpReply gzipped() throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            body.writeTo(out);
        }
        return new HttpReply(status, headers, Bytes.wrap(compressed.toByteArray())).with("Content-Encoding", "gzip");
    }
}
