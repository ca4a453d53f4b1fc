package io.quorate.statemachine.access;

import java.util.Locale;

/**
 * What a request needs from a caller that is limited by {@link RoutePermissions}.
 *
 * @param name that of the command, query or outbox; empty for the other kinds
 */
public record Permission(Kind kind, String name) {
    /** Reading which requests and tables a service has, without any of its data. */
    public static final Permission DESCRIPTION = new Permission(Kind.DESCRIPTION, "");

    /** Opening, keeping and closing a writer session. */
    public static final Permission SESSION = new Permission(Kind.SESSION, "");

    /** The first three are listed by name. The others follow from them. */
    public enum Kind {
        COMMAND,
        QUERY,
        OUTBOX,
        DESCRIPTION,
        SESSION
    }

    public static Permission command(String name) {
        return new Permission(Kind.COMMAND, name);
    }

    public static Permission query(String name) {
        return new Permission(Kind.QUERY, name);
    }

    public static Permission outbox(String name) {
        return new Permission(Kind.OUTBOX, name);
    }

    /** Returns the words for a refusal, such as {@code the permission for the command Settle}. */
    @Override
    public String toString() {
        return switch (kind) {
            case DESCRIPTION -> "a permission";
            case SESSION -> "the permission for a command or an outbox";
            default -> "the permission for the " + kind.name().toLowerCase(Locale.ROOT) + " " + name;
        };
    }
}
