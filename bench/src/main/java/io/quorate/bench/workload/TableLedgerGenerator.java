package io.quorate.bench.workload;

import io.quorate.bench.workload.LedgerOnTables.Open;
import io.quorate.bench.workload.LedgerOnTables.Sum;
import io.quorate.bench.workload.LedgerOnTables.Total;
import io.quorate.bench.workload.LedgerOnTables.Transfer;
import io.quorate.cli.ledger.LedgerRules;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.tables.TableClient;
import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Translates the requests of {@link LedgerGenerator} for {@link LedgerOnTables}, so that both ledgers get the same load and the same check. */
public class TableLedgerGenerator implements WorkloadGenerator {
    private final LedgerGenerator ledger = new LedgerGenerator();

    @Override
    public String application() {
        return LedgerOnTables.SCHEMA.name();
    }

    @Override
    public void configure(Map<String, String> parameters) {
        ledger.configure(parameters);
    }

    @Override
    public Stream<Bytes> fill() {
        return ledger.fill().map(open -> LedgerOnTables.SCHEMA.encode(new Open(account(open), operand(open))));
    }

    @Override
    public Bytes command(RandomGenerator random) {
        return LedgerOnTables.SCHEMA.encode(transfer(random));
    }

    /** Returns the body of a call of {@code Transfer}. */
    public String transferAsJson(RandomGenerator random) {
        Transfer transfer = transfer(random);
        return "{\"from\":" + transfer.from() + ",\"to\":" + transfer.to() + ",\"amount\":" + transfer.amount() + "}";
    }

    private Transfer transfer(RandomGenerator random) {
        Bytes transfer = ledger.command(random);
        return new Transfer(account(transfer), operand(transfer), transfer.intAt(1 + 2 * Long.BYTES));
    }

    @Override
    public Bytes query(RandomGenerator random) {
        return LedgerOnTables.SCHEMA.encode(new Sum(account(ledger.query(random)), 1));
    }

    @Override
    public Optional<String> check(UnaryOperator<Bytes> shard) {
        TableClient tables = TableClient.of(LedgerOnTables.SCHEMA, TableLedgerGenerator::neverAppend, shard);
        return ledger.check(sum -> {
            Total total = tables.call(new Sum(account(sum), operand(sum)));
            return Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(total.accounts())
                    .putLong(total.sum())
                    .array());
        });
    }

    private static <T> T neverAppend(Bytes command) {
        throw new IllegalStateException("the check must only read");
    }

    /** {@link LedgerRules} has the format of a request. */
    private static long account(Bytes request) {
        return request.longAt(1);
    }

    private static long operand(Bytes request) {
        return request.longAt(1 + Long.BYTES);
    }
}
