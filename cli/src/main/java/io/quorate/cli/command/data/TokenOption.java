package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.statemachine.kv.client.SessionToken;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The session token of a read. A mixin. */
final class TokenOption {
    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            converter = Parser.class,
            description =
                    "Gossip shards: also see the writes of this token, which an earlier command printed; may be repeated."
                            + " Default: none")
    private List<SessionToken> tokens = List.of();

    MultiMasterClient apply(MultiMasterClient client) {
        return client.after(tokens.stream().reduce(SessionToken.NONE, SessionToken::and));
    }

    /** Refuses a token for a shard that has a leader. */
    void requireAbsent() {
        if (!tokens.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--token is for gossip shards; use --consistency session=LSN on this one");
        }
    }

    /** Reads a token. */
    static final class Parser implements ITypeConverter<SessionToken> {
        @Override
        public SessionToken convert(String text) {
            try {
                return SessionToken.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
