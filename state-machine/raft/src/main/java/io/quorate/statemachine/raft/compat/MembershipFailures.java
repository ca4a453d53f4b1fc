package io.quorate.statemachine.raft.compat;

import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.topology.PeerId;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.log.MembershipException;
import io.quorate.wal.log.MembershipException.Fate;
import java.util.List;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;

/**
 * What it means for a change of members, or of leadership, that Ratis failed it. Only what Ratis checks before it begins is a
 * refusal; after that, and where Ratis does not say, nothing is certain. Pure.
 */
public final class MembershipFailures {
    private static final String TRANSFER_REFUSED = " refused to transfer leadership ";
    private static final String RECONFIGURING = "reconfiguration in progress";

    static final List<Requirement> REQUIRED = List.of(RatisClasses.texts(
            "reasons for refusing a transfer", "server.impl.RaftServerImpl", TRANSFER_REFUSED, RECONFIGURING));

    private MembershipFailures() {}

    /**
     * Of a change of members. Ratis answers NotLeader to one that is in its log already when it loses its leadership, just as to one
     * that it never began.
     */
    public static MembershipException ofChange(String what, Throwable failure) {
        Throwable cause = Completions.cause(failure);
        if (cause instanceof ReconfigurationTimeoutException) {
            return new MembershipException(
                    Fate.REFUSED,
                    what
                            + " was given up: the leader has not heard of the new member for a minute; does it run, and can they reach each other?",
                    cause);
        }
        if (cause instanceof SetConfigurationException) {
            return new MembershipException(Fate.REFUSED, what + " was refused: " + cause.getMessage(), cause);
        }
        if (cause instanceof ReconfigurationInProgressException) {
            return new MembershipException(
                    Fate.BUSY, what + " could not begin: another one is under way; try again when it is done", cause);
        }
        if (isBeforeTheStart(cause)) {
            return passing(what, cause);
        }
        return indeterminate(what, cause);
    }

    /** Of the second step of a promotion. Whatever became of that, the first is committed: nothing may say that it was not begun. */
    public static MembershipException ofReturn(PeerId observer, Throwable failure) {
        Throwable cause = Completions.cause(failure);
        return new MembershipException(
                Fate.INDETERMINATE,
                observer + " was taken out as an observer to come back as a voter, and then: " + cause.getMessage(),
                cause);
    }

    /** Of a transfer of leadership. NotLeader is answered only before it begins. */
    public static MembershipException ofTransfer(String what, Throwable failure) {
        Throwable cause = Completions.cause(failure);
        if (cause instanceof MembershipException known) {
            return known;
        }
        if (cause instanceof NotLeaderException || isBeforeTheStart(cause)) {
            return passing(what, cause);
        }
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof TransferLeadershipException && message.contains(TRANSFER_REFUSED)) {
            return message.contains(RECONFIGURING)
                    ? passing(what, cause)
                    : new MembershipException(Fate.REFUSED, what + " was refused: " + message, cause);
        }
        return indeterminate(what, cause);
    }

    /** Whether Ratis refused a change before it began, as it does if the configuration is not the one that the request names. */
    public static boolean lostComparison(Throwable failure) {
        return Completions.cause(failure) instanceof MembershipException known
                && known.fate() == Fate.REFUSED
                && known.getCause() instanceof SetConfigurationException;
    }

    private static boolean isBeforeTheStart(Throwable cause) {
        return cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException
                || cause instanceof ServerNotReadyException
                || cause instanceof GroupMismatchException
                || cause instanceof GroupClosedException;
    }

    private static MembershipException passing(String what, Throwable cause) {
        return new MembershipException(
                Fate.PASSING, what + " could not begin: " + cause.getMessage() + "; try again in a moment", cause);
    }

    private static MembershipException indeterminate(String what, Throwable cause) {
        return new MembershipException(
                Fate.INDETERMINATE,
                what + " was not confirmed (" + cause
                        + ") and may still come about: look at the members and the leader before trying again",
                cause);
    }
}
