package io.quorate.statemachine.client.net;

import java.net.UnknownHostException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.apache.ratis.thirdparty.io.grpc.InternalLogId;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Drops the warning, with its stack trace, that gRPC logs at each attempt to resolve the name of a node. A stopped pod has no name, and
 * the failed call already carries the cause. Channels to other addresses belong to the host program, and keep the warning. Thread-safe.
 */
final class UnknownHostFilter implements Filter {
    /** It is held, because the JDK forgets the filter of a logger that nothing refers to. */
    static final Logger CHANNELS = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl");

    private static final int MAX_TARGETS = 4096;
    private static final UnknownHostFilter INSTALLED = install();

    private final Optional<Filter> previous;

    private final Set<String> targets =
            Collections.synchronizedSet(Collections.newSetFromMap(new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
                    return size() > MAX_TARGETS;
                }
            }));

    private UnknownHostFilter(Optional<Filter> previous) {
        this.previous = previous;
    }

    private static UnknownHostFilter install() {
        UnknownHostFilter filter = new UnknownHostFilter(Optional.ofNullable(CHANNELS.getFilter()));
        CHANNELS.setFilter(filter);
        return filter;
    }

    /** Drops the warnings of the channels that have this target. */
    static void cover(String target) {
        INSTALLED.targets.add(target);
    }

    @Override
    public boolean isLoggable(LogRecord record) {
        return !isCovered(record.getParameters())
                && previous.map(filter -> filter.isLoggable(record)).orElse(true);
    }

    private boolean isCovered(Object[] parameters) {
        return parameters != null
                && parameters.length == 2
                && parameters[0] instanceof InternalLogId channel
                && parameters[1] instanceof Status status
                && isUnknownHost(status.getCause())
                && targets.contains(channel.getDetails());
    }

    private static boolean isUnknownHost(Throwable failure) {
        return failure != null && (failure instanceof UnknownHostException || isUnknownHost(failure.getCause()));
    }
}
