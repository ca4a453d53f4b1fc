package io.quorate.wal.log;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * An immutable copy of a batch's records. {@link List#copyOf} has another class for one or two elements, so the first small batch after
 * many large ones would make the JVM discard the compiled apply loop, which is among its costliest compilations.
 */
final class BatchRecords extends AbstractList<LogRecord> implements RandomAccess {
    private final Object[] records;

    BatchRecords(List<LogRecord> source) {
        records = source.toArray();
        for (Object record : records) {
            Objects.requireNonNull(record, "record");
        }
    }

    @Override
    public LogRecord get(int index) {
        return (LogRecord) records[index];
    }

    @Override
    public int size() {
        return records.length;
    }
}
