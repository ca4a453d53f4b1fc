package io.quorate.statemachine.cluster.status;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A next step on a finding, in a form that a program can follow.
 *
 * @param node the node to start; empty for other kinds
 * @param command the arguments after {@code quorate}, for the same cluster unless they include {@code --server}. {@code {file}}
 *     stands for a new file, and another word in braces for a value that only the operator knows. An
 *     inspection may have a command that changes nothing. Empty for other kinds
 * @param givesUpData whether the step may give up acknowledged writes, so that an operator must decide on it
 * @param text whole sentences that tell a person what to do, or when to run the command. They quote no user data, because debug bundles
 *     hold them. May be empty
 */
public record NextAction(
        Kind kind,
        @IfSet String node,
        @IfSet List<String> command,
        boolean givesUpData,
        @IfSet String text) {
    public static final NextAction WAIT = new NextAction(Kind.WAIT, "", List.of(), false);
    public static final NextAction INSPECT = new NextAction(Kind.INSPECT, "", List.of(), false);

    /** What to do. */
    public enum Kind {
        /** The cluster should solve the problem by itself. */
        WAIT,
        START_NODE,
        COMMAND,
        /** A person must read the message and the node's log. */
        INSPECT;

        /** Reads a kind that a later release has added as {@link #INSPECT}. */
        @JsonCreator
        static Kind named(String name) {
            return Stream.of(values())
                    .filter(kind -> kind.toString().equals(name))
                    .findFirst()
                    .orElse(INSPECT);
        }

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public NextAction {
        command = List.copyOf(command);
    }

    /** Creates a step without a text. */
    public NextAction(Kind kind, String node, List<String> command, boolean givesUpData) {
        this(kind, node, command, givesUpData, "");
    }

    /** Returns this step with a {@link #text}. */
    public NextAction explained(String sentences) {
        return new NextAction(kind, node, command, givesUpData, sentences);
    }

    /** Returns this step with a value in place of each argument that equals the placeholder. */
    public NextAction with(String placeholder, String value) {
        List<String> filled = command.stream()
                .map(word -> word.equals(placeholder) ? value : word)
                .toList();
        return new NextAction(kind, node, filled, givesUpData, text);
    }

    /** Returns a step for a person, optionally with the arguments of a command that shows more and changes nothing. */
    public static NextAction inspect(String text, String... arguments) {
        return new NextAction(Kind.INSPECT, "", List.of(arguments), false, text);
    }

    public static NextAction start(String node) {
        return new NextAction(Kind.START_NODE, node, List.of(), false);
    }

    /** Returns a command that loses nothing. */
    public static NextAction run(String... arguments) {
        return new NextAction(Kind.COMMAND, "", List.of(arguments), false);
    }

    /** Returns a command that may give up acknowledged writes. */
    public static NextAction giveUp(String... arguments) {
        return new NextAction(Kind.COMMAND, "", List.of(arguments), true);
    }
}
