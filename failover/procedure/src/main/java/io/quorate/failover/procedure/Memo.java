package io.quorate.failover.procedure;

import java.util.Optional;

/** One record that a procedure keeps in its intent, for decisions that it cannot infer from the cluster again. If it has a list named {@code locks}, the operation holds those as well. One thread owns it. */
public interface Memo {
    /** Returns what this operation has written last, under any runner. */
    <T extends Record> Optional<T> read(Class<T> type);

    /** Returns once the record is stored. It throws an {@code AdminException} if that is uncertain, or if another runner has taken over. */
    void write(Record value);

    /** Returns one for a procedure that runs in its caller's process. */
    static Memo inMemory() {
        return new Memo() {
            private Optional<Record> last = Optional.empty();

            @Override
            public <T extends Record> Optional<T> read(Class<T> type) {
                return last.map(type::cast);
            }

            @Override
            public void write(Record value) {
                last = Optional.of(value);
            }
        };
    }
}
