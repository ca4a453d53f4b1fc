package io.quorate.bench.peers.jraft;

import io.quorate.cli.ledger.LedgerRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Applies a batch of the ledger's commands with one multi-get and one write. Each write includes its last log index, so that a replay
 * skips the transfers that a snapshot already contains.
 */
final class LedgerStore extends RocksStore {
    /** This sorts after every account. */
    private static final byte[] APPLIED_KEY = {-1};

    private final List<byte[]> commands = new ArrayList<>();
    private final List<byte[]> keysToRead = new ArrayList<>();
    private long lastIndex;

    LedgerStore(Path directory, LedgerOptions options) throws IOException, RocksDBException {
        super(directory, options.create());
    }

    /** A command of the fill reads nothing and writes many rows. It ends its batch, or a lagging follower's batch would fill the heap. */
    @Override
    void add(long index, ByteBuffer command) throws RocksDBException {
        if (index > lastIndex) {
            byte[] bytes = new byte[command.remaining()];
            command.get(bytes);
            commands.add(bytes);
            lastIndex = index;
            List<byte[]> keys = LedgerRules.keysToRead(bytes);
            keysToRead.addAll(keys);
            if (keys.isEmpty()) {
                write();
            }
        }
    }

    @Override
    void write() throws RocksDBException {
        Rows rows = new Rows();
        rows.fetch(keysToRead);
        keysToRead.clear();
        commands.forEach(command -> LedgerRules.apply(command, rows, rows));
        commands.clear();
        batch.put(
                APPLIED_KEY, ByteBuffer.allocate(Long.BYTES).putLong(lastIndex).array());
        super.write();
    }

    @Override
    synchronized Optional<byte[]> query(byte[] query) {
        return Optional.of(LedgerRules.query(query, new Rows()));
    }

    @Override
    synchronized void load(List<Path> files) throws IOException, RocksDBException {
        super.load(files);
        lastIndex =
                read(APPLIED_KEY).map(index -> ByteBuffer.wrap(index).getLong()).orElse(0L);
    }

    /** The stored rows, under those that one batch has fetched or written. Only queries scan. */
    private final class Rows implements LedgerRules.Reader, LedgerRules.Writer {
        private final Map<Long, byte[]> known = new HashMap<>();

        void fetch(List<byte[]> keys) throws RocksDBException {
            List<byte[]> rows = keys.isEmpty() ? List.of() : database.multiGetAsList(keys);
            for (int i = 0; i < rows.size(); i++) {
                known.put(account(keys.get(i)), rows.get(i));
            }
        }

        @Override
        public Optional<byte[]> get(byte[] key) {
            byte[] row = known.get(account(key));
            return row == null ? read(key) : Optional.of(row.clone());
        }

        @Override
        public void put(byte[] key, byte[] row) {
            known.put(account(key), row);
            try {
                batch.put(key, row);
            } catch (RocksDBException e) {
                throw new IllegalStateException("cannot write account " + account(key), e);
            }
        }

        @Override
        public void scan(byte[] from, byte[] to, Consumer<byte[]> visitor) {
            try (RocksIterator rows = database.newIterator()) {
                for (rows.seek(from); rows.isValid() && Arrays.compareUnsigned(rows.key(), to) < 0; rows.next()) {
                    visitor.accept(rows.value());
                }
                rows.status();
            } catch (RocksDBException e) {
                throw new IllegalStateException("cannot scan from account " + account(from), e);
            }
        }

        private static long account(byte[] key) {
            return ByteBuffer.wrap(key).getLong();
        }
    }
}
