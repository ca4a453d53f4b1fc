package io.quorate.tables;

import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.access.User;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.CallerText;
import java.util.Objects;
import java.util.Optional;

/**
 * What has sent a request: an end user, a client with a name, an anonymous client, a timer or a message.
 * A command's caller is in the log, so it is the
 * same on every replica and in every replay. No client can choose it.
 */
@Stable
public final class Caller {
    static final Caller ANONYMOUS = new Caller(Source.CLIENT, Optional.empty());
    static final Caller TIMER = new Caller(Source.TIMER, Optional.empty());
    static final Caller MESSAGE = new Caller(Source.MESSAGE, Optional.empty());

    private enum Source {
        CLIENT,
        USER,
        TIMER,
        MESSAGE
    }

    private final Source source;
    private final Optional<String> name;

    /** The name with a user's claims, which are decoded only for a handler that asks for them. */
    private final Optional<String> logged;

    private Caller(Source source, Optional<String> logged) {
        this.source = source;
        this.logged = logged;
        this.name = source == Source.USER ? logged.map(CallerText::withoutClaims) : logged;
    }

    /** @param mayBeUser false for a command from below feature level 14, whose caller is a name whatever it looks like */
    static Caller client(Optional<String> logged, boolean mayBeUser) {
        return logged.isEmpty()
                ? ANONYMOUS
                : new Caller(mayBeUser && CallerText.isUser(logged.get()) ? Source.USER : Source.CLIENT, logged);
    }

    /**
     * Returns the {@linkplain User#name name of the user}, that of the client's token, or the common name of its certificate. An anonymous
     * client, a timer and a message have none.
     */
    public Optional<String> name() {
        return name;
    }

    /** Returns true for a user or a client with this name. A user's has the form {@code ISSUER|SUBJECT}, which no client's has. */
    public boolean is(String wanted) {
        return name.isPresent() && name.get().equals(wanted);
    }

    /** Returns the end user with the listed claims; empty for every other kind of caller. */
    public Optional<User> user() {
        return source == Source.USER ? logged.map(CallerNames::decode) : Optional.empty();
    }

    /**
     * Returns true for a client without a name. That is every client if the nodes have no access file or the shard is below feature level 13,
     * and always a client with the role {@code node}, such as that of an embedded node. A user is never anonymous.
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
        return other instanceof Caller caller && source == caller.source && logged.equals(caller.logged);
    }

    /** It is the same in every process, which the hash code of an enum is not. */
    @Override
    public int hashCode() {
        return Objects.hash(source.name(), logged);
    }

    /** Returns the name, or else "an anonymous caller", "a timer" or "a message". Decide by the other methods. */
    @Override
    public String toString() {
        return switch (source) {
            case CLIENT, USER -> name.orElse("an anonymous caller");
            case TIMER -> "a timer";
            case MESSAGE -> "a message";
        };
    }
}
