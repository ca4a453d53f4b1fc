package io.quorate.bench.system;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A started system. Closing it kills its processes and, unless told otherwise at the start, removes their files. */
public interface RunningSystem extends AutoCloseable {
    /**
     * Opens one connection of its own; the caller closes it before the system.
     *
     * @param index distinct for each connection, from 0
     */
    LoadTarget connect(int index);

    /** Creates the state that the load needs. It is called once, before the first connection. */
    default void fill(Consumer<String> progress) throws InterruptedException {}

    /** Checks the state after the load, and throws if it is wrong. */
    default void check(Consumer<String> progress) {}

    /** Its server processes, in a stable order. */
    List<ServerProcess> servers();

    /** The name of the server that leads, as far as is known now; empty where there are several leaders. */
    Optional<String> leader();

    @Override
    void close();
}
