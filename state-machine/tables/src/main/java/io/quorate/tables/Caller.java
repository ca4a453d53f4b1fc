package io.quorate.tables;

import io.quorate.topology.api.Stable;
import java.util.Objects;
import java.util.Optional;

/**
 * What has sent a request: a client with a name, an anonymous client, a timer or a message. A command's caller is in the log, so it is the
 * same on every replica and in every replay. No client can choose it.
 */
@Stable
public final class Caller {
    static final Caller ANONYMOUS = new Caller(Source.CLIENT, Optional.empty());
    static final Caller TIMER = new Caller(Source.TIMER, Optional.empty());
    static final Caller MESSAGE = new Caller(Source.MESSAGE, Optional.empty());

    private enum Source {
        CLIENT,
        TIMER,
        MESSAGE
    }

    private final Source source;
    private final Optional<String> name;

    private Caller(Source source, Optional<String> name) {
        this.source = source;
        this.name = name;
    }

    static Caller client(Optional<String> name) {
        return name.isEmpty() ? ANONYMOUS : new Caller(Source.CLIENT, name);
    }

    /** Returns the name of the client's token, or the common name of its certificate. An anonymous client, a timer and a message have none. */
    public Optional<String> name() {
        return name;
    }

    /** Returns true for a client with this name. */
    public boolean is(String wanted) {
        return name.isPresent() && name.get().equals(wanted);
    }

    /**
     * Returns true for a client without a name. That is every client if the nodes have no access file or the shard is below feature level 13,
     * and always a client with the role {@code node}, such as that of an embedded node.
     */
    public boolean isAnonymous() {
        return source == Source.CLIENT && name.isEmpty();
    }

    public boolean isTimer() {
        return source == Source.TIMER;
    }

    /** Returns true if a handler has {@linkplain Writes#send sent} the request. That handler's own caller is not passed on. */
    public boolean isMessage() {
        return source == Source.MESSAGE;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Caller caller && source == caller.source && name.equals(caller.name);
    }

    /** It is the same in every process, which the hash code of an enum is not. */
    @Override
    public int hashCode() {
        return Objects.hash(source.name(), name);
    }

    /** Returns the name, or else "an anonymous caller", "a timer" or "a message". Decide by the other methods. */
    @Override
    public String toString() {
        return switch (source) {
            case CLIENT -> name.orElse("an anonymous caller");
            case TIMER -> "a timer";
            case MESSAGE -> "a message";
        };
    }
}
