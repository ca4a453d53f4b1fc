package io.quorate.tables.wire;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A refusal as a shard answers it: the message, and then the code if there is one, as in {@code the balance is 5 [code: no-funds]}. */
public record RefusalText(String message, Optional<String> code) {
    public static final Pattern CODE = Pattern.compile("[a-z][a-z0-9-]{0,63}");

    /** An empty code follows a message that ends like a code itself, as one that quotes a user's text may. */
    private static final Pattern CODE_AT_END = Pattern.compile(" \\[code: (" + CODE + ")?]\\z");

    public String encode() {
        return code.isPresent() || CODE_AT_END.matcher(message).find()
                ? message + " [code: " + code.orElse("") + "]"
                : message;
    }

    public static RefusalText decode(String answer) {
        Matcher end = CODE_AT_END.matcher(answer);
        return end.find()
                ? new RefusalText(answer.substring(0, end.start()), Optional.ofNullable(end.group(1)))
                : new RefusalText(answer, Optional.empty());
    }
}
