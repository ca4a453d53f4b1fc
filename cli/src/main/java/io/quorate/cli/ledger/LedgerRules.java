package io.quorate.cli.ledger;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The rows, commands and queries of the ledger. It needs only the JDK, so that other systems can run the same code in a comparison.
 *
 * <pre>
 * key      account:8
 * row      balance:8 random:248
 * request  kind:1 account:8 operand:8 amount:4   The operand is the receiving account, or a number of accounts.
 * total    accounts:8 sum:8                      This answers a query for a sum.
 * </pre>
 *
 * A balance may become negative, so every transfer writes both rows.
 */
public final class LedgerRules {
    public static final int ROW_BYTES = 256;
    public static final long OPENING_BALANCE = 1000;

    /** The most accounts that one request opens or sums up. */
    public static final int MAX_RANGE = 4096;

    private static final int REQUEST_BYTES = 21;
    private static final byte OPEN = 1;
    private static final byte TRANSFER = 2;
    private static final byte UNHINTED_TRANSFER = 3;
    private static final byte READ = 4;
    private static final byte SUM = 5;

    private LedgerRules() {}

    /** Reads the rows of a store. */
    public interface Reader {
        /** Returns a copy of the row, which the caller may change. */
        Optional<byte[]> get(byte[] key);

        /** Visits the rows from one key (inclusive) to another (exclusive). */
        void scan(byte[] from, byte[] to, Consumer<byte[]> visitor);
    }

    /** Writes the rows of a store. */
    @FunctionalInterface
    public interface Writer {
        void put(byte[] key, byte[] row);
    }

    /** A command or query is malformed, or names an account that is not open. Nothing was written. */
    public static final class BadRequestException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        BadRequestException(String message) {
            super(message);
        }
    }

    private record Request(byte kind, long account, long operand, int amount) {
        static Request decode(byte[] bytes) {
            if (bytes.length != REQUEST_BYTES) {
                throw new BadRequestException("a ledger request has " + REQUEST_BYTES + " bytes, not " + bytes.length);
            }
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new Request(in.get(), in.getLong(), in.getLong(), in.getInt());
        }

        byte[] encode() {
            return ByteBuffer.allocate(REQUEST_BYTES)
                    .put(kind)
                    .putLong(account)
                    .putLong(operand)
                    .putInt(amount)
                    .array();
        }

        long rangeEnd() {
            if (account < 0 || operand < 1 || operand > MAX_RANGE || account > Long.MAX_VALUE - operand) {
                throw new BadRequestException(
                        operand + " accounts from " + account + " are not a range of 1 to " + MAX_RANGE + " accounts");
            }
            return account + operand;
        }
    }

    /** Returns the command that opens accounts, or resets them to the opening balance. */
    public static byte[] open(long first, long count) {
        return new Request(OPEN, first, count, 0).encode();
    }

    /** Returns the command for a transfer. {@link #keysToRead} names its keys only if it is hinted. */
    public static byte[] transfer(long from, long to, int amount, boolean hinted) {
        return new Request(hinted ? TRANSFER : UNHINTED_TRANSFER, from, to, amount).encode();
    }

    /** Returns the query for an account's row. */
    public static byte[] read(long account) {
        return new Request(READ, account, 0, 0).encode();
    }

    /** Returns the query for the total of a range of accounts. */
    public static byte[] sum(long first, long count) {
        return new Request(SUM, first, count, 0).encode();
    }

    public static List<byte[]> keysToRead(byte[] command) {
        if (command.length != REQUEST_BYTES || command[0] != TRANSFER) {
            return List.of();
        }
        Request transfer = Request.decode(command);
        return List.of(key(transfer.account()), key(transfer.operand()));
    }

    /** Applies a command, or throws {@link BadRequestException}. The reader must show the writes of all earlier commands. */
    public static void apply(byte[] command, Reader reader, Writer writer) {
        Request request = Request.decode(command);
        switch (request.kind()) {
            case OPEN -> {
                long end = request.rangeEnd();
                for (long account = request.account(); account < end; account++) {
                    writer.put(key(account), openingRow(account));
                }
            }
            case TRANSFER, UNHINTED_TRANSFER -> applyTransfer(request, reader, writer);
            default -> throw new BadRequestException("the ledger has no command of kind " + request.kind());
        }
    }

    private static void applyTransfer(Request transfer, Reader reader, Writer writer) {
        if (transfer.account() == transfer.operand()) {
            throw new BadRequestException("account " + transfer.account() + " cannot transfer to itself");
        }
        ByteBuffer from = ByteBuffer.wrap(row(transfer.account(), reader));
        ByteBuffer to = ByteBuffer.wrap(row(transfer.operand(), reader));
        from.putLong(0, from.getLong(0) - transfer.amount());
        to.putLong(0, to.getLong(0) + transfer.amount());
        writer.put(key(transfer.account()), from.array());
        writer.put(key(transfer.operand()), to.array());
    }

    /** Answers a query, or throws {@link BadRequestException}. */
    public static byte[] query(byte[] query, Reader reader) {
        Request request = Request.decode(query);
        return switch (request.kind()) {
            case READ -> row(request.account(), reader);
            case SUM -> total(request, reader);
            default -> throw new BadRequestException("the ledger has no query of kind " + request.kind());
        };
    }

    private static byte[] total(Request range, Reader reader) {
        ByteBuffer total = ByteBuffer.allocate(2 * Long.BYTES);
        reader.scan(key(range.account()), key(range.rangeEnd()), row -> {
            total.putLong(0, total.getLong(0) + 1);
            total.putLong(
                    Long.BYTES, total.getLong(Long.BYTES) + ByteBuffer.wrap(row).getLong());
        });
        return total.array();
    }

    private static byte[] row(long account, Reader reader) {
        return reader.get(key(account))
                .orElseThrow(() -> new BadRequestException("account " + account + " is not open"));
    }

    private static byte[] key(long account) {
        return ByteBuffer.allocate(Long.BYTES).putLong(account).array();
    }

    /** Pads with SplitMix64. It is written out because replicas on different JDKs must compute the same bytes. */
    private static byte[] openingRow(long account) {
        ByteBuffer row = ByteBuffer.allocate(ROW_BYTES).putLong(OPENING_BALANCE);
        while (row.hasRemaining()) {
            long bits = (account * ROW_BYTES + row.position()) * 0x9E3779B97F4A7C15L;
            bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
            bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
            row.putLong(bits ^ bits >>> 31);
        }
        return row.array();
    }
}
