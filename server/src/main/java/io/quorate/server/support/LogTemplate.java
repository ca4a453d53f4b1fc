package io.quorate.server.support;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The format of a log event, as in {@code "[{}] opened at lsn {}"}. It exists only for a constant in the code of Quorate or of its
 * libraries, so it holds no user data.
 *
 * @param identities how many of the first arguments name the node or the shard, by Quorate's convention for the prefix
 */
public record LogTemplate(String format, int identities) {
    private static final Pattern OURS = Pattern.compile(
            "io\\.quorate\\.(audit|(wal|paxos|gossip|archive|statemachine|failover|server|cli|bench)\\..*)");
    private static final Pattern LIBRARIES = Pattern.compile("org\\.(apache\\.ratis|eclipse\\.jetty)\\b.*");

    /** Returns nothing for an application's logger, and for a format that was put together at run time. */
    public static Optional<LogTemplate> of(String logger, String format) {
        boolean ours = OURS.matcher(logger).matches();
        if (format == null || !(ours || LIBRARIES.matcher(logger).matches()) || !isConstant(format)) {
            return Optional.empty();
        }
        int identities = format.startsWith("[{}/{}]") ? 2 : format.startsWith("[{}]") ? 1 : 0;
        return Optional.of(new LogTemplate(format, ours ? identities : 0));
    }

    /** The JVM interns constants and no computed string. Interning a copy leaves the answer for the original unchanged. */
    private static boolean isConstant(String text) {
        return String.valueOf(text.toCharArray()).intern() == text;
    }
}
