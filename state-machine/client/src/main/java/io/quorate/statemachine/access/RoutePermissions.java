package io.quorate.statemachine.access;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The requests of a table application that a caller may send to one route. Names are exact, including their case.
 *
 * @param commands the names of the commands that it may send
 * @param queries the names of the queries that it may send or watch
 * @param outboxes the names of the outboxes whose events it may receive and acknowledge
 */
@Stable
public record RoutePermissions(Set<String> commands, Set<String> queries, Set<String> outboxes) {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{M}\\p{N}_$-]+");

    /** @throws IllegalArgumentException if all sets are empty, or no request can have one of the names */
    public RoutePermissions {
        commands = checked("command", commands);
        queries = checked("query", queries);
        outboxes = checked("outbox", outboxes);
        if (commands.isEmpty() && queries.isEmpty() && outboxes.isEmpty()) {
            throw new IllegalArgumentException("list at least one command, query or outbox");
        }
    }

    private static Set<String> checked(String kind, Set<String> names) {
        for (String name : names) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not the name of one " + kind + "; list each name in full");
            }
        }
        return Set.copyOf(names);
    }

    /** Returns the permissions of both. */
    RoutePermissions and(RoutePermissions other) {
        return new RoutePermissions(
                union(commands, other.commands), union(queries, other.queries), union(outboxes, other.outboxes));
    }

    private static Set<String> union(Set<String> first, Set<String> second) {
        Set<String> all = new HashSet<>(first);
        all.addAll(second);
        return all;
    }

    @Internal
    public boolean includes(Permission needed) {
        return switch (needed.kind()) {
            case COMMAND -> commands.contains(needed.name());
            case QUERY -> queries.contains(needed.name());
            case OUTBOX -> outboxes.contains(needed.name());
            case DESCRIPTION -> true;
            case SESSION -> !commands.isEmpty() || !outboxes.isEmpty();
        };
    }
}
