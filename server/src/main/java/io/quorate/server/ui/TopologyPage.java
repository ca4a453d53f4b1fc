package io.quorate.server.ui;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the files of the topology page by request path. No path reaches any other resource. Thread-safe. */
public final class TopologyPage {
    /** The path of the page itself. */
    public static final String PATH = "/ui/replication/topology";

    /** The headers of every file. The browser loads nothing from another origin, and refuses to parse a script's string as HTML. */
    public static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
                    + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "same-origin",
            "Cache-Control",
            "no-cache");

    private static final Pattern ASSET = Pattern.compile("/ui/replication/(assets/[a-z-]{1,40}\\.(js|css|svg))");
    private static final Map<String, String> TYPES =
            Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

    /** Holds only files that exist, so requests cannot make it grow beyond the page. */
    private final Map<String, PageFile> loaded = new ConcurrentHashMap<>();

    /** Returns the file at a request path, or nothing if the page has no such file. */
    public Optional<PageFile> find(String path) {
        if (PATH.equals(path)) {
            return load("topology.html", "text/html");
        }
        Matcher asset = ASSET.matcher(path);
        return asset.matches() ? load(asset.group(1), TYPES.get(asset.group(2))) : Optional.empty();
    }

    private Optional<PageFile> load(String resource, String type) {
        return Optional.ofNullable(
                loaded.computeIfAbsent(resource, name -> read(name, type).orElse(null)));
    }

    private static Optional<PageFile> read(String resource, String type) {
        try (InputStream in = TopologyPage.class.getResourceAsStream(resource)) {
            return in == null
                    ? Optional.empty()
                    : Optional.of(new PageFile(type + "; charset=utf-8", Bytes.wrap(in.readAllBytes())));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + resource + " of the topology page from the class path", e);
        }
    }
}
