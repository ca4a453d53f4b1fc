package io.quorate.failover.procedure;

import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.statemachine.cluster.protocol.Credential;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import java.util.List;
import java.util.Optional;

/**
 * One kind of operation. The runner finds the kinds by {@code ServiceLoader}, because they use the packages that start it.
 *
 * @param <A> the arguments, which are stored in the metadata and so must hold no secret
 */
public interface ProcedureKind<A extends Record> {
    /** The node's connections, which the runner closes. */
    interface Connections {
        ClusterAdmin here();

        /** Connects to another cluster with the node's own certificate. */
        ClusterAdmin to(List<String> addresses, Optional<ClusterId> cluster);

        void progress(String line);

        /** Returns what another module of the node offers. A caller's process has no such thing. */
        default <T> Optional<T> offered(Class<T> type) {
            return Optional.empty();
        }

        /** Returns the request of another running operation that holds a lock. */
        default Optional<Submission> holderOf(String lock) {
            return Optional.empty();
        }

        /** Returns the record in the operation's intent. Before an intent is stored, it is empty and kept in memory. */
        default Memo memo() {
            return Memo.inMemory();
        }
    }

    String name();

    Class<A> arguments();

    String subject(A arguments);

    /** Returns what the operation excludes others from. */
    List<String> locks(A arguments);

    /** Returns whether a caller who asks for {@code wanted} may follow the running operation on the same subject instead. */
    boolean isRepetition(A running, A wanted);

    /** @throws AdminException {@link AdminError#NEEDS_CALLER} if this node cannot run the operation */
    default void checkRunnable(A arguments, Connections connections) {}

    /**
     * Checks that the operation lends its caller no right that only the node's certificate has. A node without TLS has none, and skips this.
     *
     * @return the arguments to store, which must lead only to what was checked
     * @throws AdminException {@link AdminError#NEEDS_CALLER} unless the caller is known to have those rights
     */
    default A authorize(A arguments, Credential caller, Connections connections) {
        return arguments;
    }

    /**
     * Returns the arguments after {@code quorate} that undo the operation where its caller runs it. Without one, an abort only stops the caller and ends the
     * record.
     */
    default Optional<List<String>> abortCommand(A arguments) {
        return Optional.empty();
    }

    /** @param request is an abort if the intent only undoes what another caller has left unfinished */
    Procedure<Result> open(A arguments, Submission request, Connections connections);
}
