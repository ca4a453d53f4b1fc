package io.quorate.server.support;

/** The log of a process that Quorate has set up itself. Thread-safe. */
public interface NodeLog {
    LogLevel level();

    /** Sets the level until the process ends. */
    void setLevel(LogLevel level);

    RecentLog recent();
}
