package io.quorate.failover.rejoin;

/** The operator's side of a rejoin. */
public interface RejoinListener {
    /** Hears what is being done. */
    void progress(String line);

    /** Hears what the operator should know afterwards. */
    void note(String text);

    /** Returns if the shard may be recreated, and throws otherwise. Nothing has been changed or written yet. */
    void confirm();
}
