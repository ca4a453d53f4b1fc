package io.quorate.statemachine.app;

import java.util.function.Consumer;

/** What an application that knows the meaning of its rows, as one of tables does, tells the node and the test kit. API: internal. */
public interface Inspectable {
    /**
     * From now on, describes each request that uses a routing key which it has not named, and would so be refused or misread after a split.
     * The listener runs on the request's thread, and no result depends on it.
     */
    void reportUnnamedKeysTo(Consumer<String> listener);
}
