package io.quorate.failover.operations.rejoin;

import java.util.function.Consumer;

/** The operator's side of a rejoin. */
public interface RejoinListener {
    /** Returns one for a caller that has confirmed beforehand. */
    static RejoinListener confirmed(Consumer<String> notes) {
        return new RejoinListener() {
            @Override
            public void progress(String line) {}

            @Override
            public void note(String text) {
                notes.accept(text);
            }

            @Override
            public void confirm() {}
        };
    }

    /** Hears what is being done. */
    void progress(String line);

    /** Hears what the operator should know afterwards. */
    void note(String text);

    /** Returns if the shard may be recreated, and throws otherwise. Nothing has been changed or written yet. */
    void confirm();
}
