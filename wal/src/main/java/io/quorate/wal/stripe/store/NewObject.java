package io.quorate.wal.stripe.store;

import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import java.util.Objects;
import java.util.Optional;

/**
 * What is to be written.
 *
 * @param replaces the object whose place it takes; empty if there must be none of that name
 * @param whole whether it is given up if any node fails; else it is written as long as one more may be lost, which is for who keeps a
 *     full copy until the rest is rebuilt. A segment of the log is always written whole
 * @param bytesPerSecond of its content to write at most; 0 for no limit
 */
public record NewObject(
        String name, StripeForm form, Optional<StripedObject> replaces, boolean whole, long bytesPerSecond) {
    public NewObject {
        StripedObject.checkName(name);
        Objects.requireNonNull(form, "form");
        Objects.requireNonNull(replaces, "replaces");
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("bytes per second < 0: " + bytesPerSecond);
        }
    }

    /** One that is written as fast as it goes, and {@code whole}. */
    public NewObject(String name, StripeForm form, Optional<StripedObject> replaces) {
        this(name, form, replaces, true, 0);
    }

    /** The same, but not {@code whole}: for who keeps a full copy until what failed nodes lack is rebuilt. */
    public NewObject besideACopy() {
        return new NewObject(name, form, replaces, false, bytesPerSecond);
    }

    int leastNodes() {
        // members let go of their copies of log
        return whole || name.startsWith(ColdSegment.PREFIX)
                ? form.redundancy().width()
                : form.redundancy().chunksToAcknowledge();
    }
}
