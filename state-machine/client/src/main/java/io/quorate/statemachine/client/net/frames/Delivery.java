package io.quorate.statemachine.client.net.frames;

/** The thread that reads a stream's frames and calls its listener. The call's executor is no longer used then. */
public enum Delivery {
    /** A shared event loop. The listener must not block. */
    EVENT_LOOP,
    /** An event loop that carries no data, so that it is never busy. The listener must not block. */
    CONTROL_LOOP,
    /** A thread for this stream alone. The listener may block, but must not wait for the stream's other end. */
    OWN_THREAD
}
