package io.quorate.gossip.membership;

import io.quorate.wal.membership.MembershipCounter;

/** A message was dropped unread. It has no stack trace, because a stranger can cause any number of these. */
final class RefusedMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    private final MembershipCounter reason;

    RefusedMessageException(MembershipCounter reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    MembershipCounter reason() {
        return reason;
    }
}
