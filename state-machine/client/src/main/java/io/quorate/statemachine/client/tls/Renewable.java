package io.quorate.statemachine.client.tls;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is parsed from files, and parsed again when their contents change. Contents are compared, not modification times, so
 * it does not matter whether a file is overwritten, renamed or reached through a changed symbolic link. Thread-safe.
 */
final class Renewable<T> {
    private static final Logger log = LoggerFactory.getLogger(Renewable.class);

    private final Supplier<List<PemFile>> read;
    private final Function<List<PemFile>, T> parse;
    private List<PemFile> files;
    private T value;
    /** The refusal that was logged last; empty while the files are in use. */
    private String refusal = "";

    /** @throws TlsFileException if the files cannot be used now */
    Renewable(Supplier<List<PemFile>> read, Function<List<PemFile>, T> parse) {
        this.read = read;
        this.parse = parse;
        this.files = read.get();
        this.value = parse.apply(files);
    }

    /** Reads the files, and returns the value of their last usable contents. */
    synchronized T get() {
        try {
            List<PemFile> found = read.get();
            if (!found.equals(files)) {
                value = parse.apply(found);
                files = found;
                log.info("loaded the renewed TLS files {}", found);
            }
            refusal = "";
        } catch (TlsFileException e) {
            if (!refusal.equals(e.getMessage())) {
                refusal = e.getMessage();
                log.warn("{}; the previous certificates stay in use", refusal);
            }
        }
        return value;
    }
}
