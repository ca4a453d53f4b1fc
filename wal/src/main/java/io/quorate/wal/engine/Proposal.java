package io.quorate.wal.engine;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;

/** A payload on its way into the log. It ends when the engine delivers it in a {@link ChosenEntry} or calls {@link #failed}. */
public interface Proposal {
    /** Returns the payload, which is never empty. */
    Bytes payload();

    /**
     * Must be called before the payload enters the log or leaves this node. A failure before this call rejects the appends; a failure
     * after it leaves them indeterminate.
     *
     * @return false if the node has given up on the proposal, which then must not enter the log
     */
    boolean tryHandOver();

    /** Reports where the leader put the payload. It need not be durable yet. */
    void placed(long epoch, long index);

    /** Reports that this replica will not deliver the proposal. Has no effect if it was delivered. */
    void failed(RejectReason reason, String message);
}
