package io.quorate.tests.kit;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.util.Objects;
import java.util.Optional;

/** A check found something; the message says what, at which entry, and how to see it again. */
@Stable
public final class CheckFailedError extends AssertionError {
    private static final long serialVersionUID = 1;

    private final Finding finding;

    /** Null if there is none, because an error must be serializable. */
    private final HiddenInput hiddenInput;

    CheckFailedError(
            Finding finding, Optional<HiddenInput> hiddenInput, String message, String replay, Throwable cause) {
        super(finding + ": " + message + System.lineSeparator() + "  replay: " + replay, cause);
        this.finding = Objects.requireNonNull(finding, "finding");
        this.hiddenInput = hiddenInput.orElse(null);
    }

    /** Which rule was broken. */
    public Finding finding() {
        return finding;
    }

    /** Returns what the application depended on besides its entries and its state, if that is the cause and the check could tell. */
    @Internal
    public Optional<HiddenInput> hiddenInput() {
        return Optional.ofNullable(hiddenInput);
    }
}
