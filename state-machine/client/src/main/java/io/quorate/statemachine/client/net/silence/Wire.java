package io.quorate.statemachine.client.net.silence;

/** The protocol of one connection, as {@link SilenceWatch} and {@link ProgressReports} need it. Its event loop calls it. */
public interface Wire {
    /** Returns how many bytes were given to the connection so far. */
    long writtenBytes();

    /** Sends a few bytes: a probe from the end that opened the connection, and a progress report from the other. */
    void signal();
}
