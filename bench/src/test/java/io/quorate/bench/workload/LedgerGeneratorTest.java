package io.quorate.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.ledger.LedgerApplication;
import io.quorate.cli.ledger.LedgerRules;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LedgerGeneratorTest implements LedgerRules.Reader {
    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final LedgerGenerator generator = new LedgerGenerator();
    private final SplittableRandom random = new SplittableRandom(1);

    @Override
    public Optional<byte[]> get(byte[] key) {
        return Optional.ofNullable(rows.get(key)).map(byte[]::clone);
    }

    @Override
    public void scan(byte[] from, byte[] to, Consumer<byte[]> visitor) {
        rows.subMap(from, to).values().forEach(visitor);
    }

    private Optional<String> check() {
        return generator.check(query -> Bytes.wrap(LedgerRules.query(query.toArray(), this)));
    }

    @BeforeEach
    void fillOneRangeAndAPart() {
        generator.configure(Map.of("size", "1250KiB"));
        generator.fill().forEach(command -> LedgerRules.apply(command.toArray(), this, rows::put));
    }

    @Test
    void transfersKeepTheSumAndHalfATransferFailsTheCheck() {
        for (int i = 0; i < 1000; i++) {
            LedgerRules.apply(generator.command(random).toArray(), this, rows::put);
        }
        assertThat(check()).contains("5,000 accounts with a sum of 5,000,000");

        byte[] before = rows.firstEntry().getValue();
        LedgerRules.apply(LedgerRules.transfer(0, 4999, 7, true), this, rows::put);
        rows.put(rows.firstKey(), before);

        assertThatThrownBy(this::check).hasMessageContaining("has 5,000 accounts with a sum of 5,000,007");
    }

    @Test
    void zipfianTransfersFavourAFewAccountsThatAreNotNeighbours() {
        assertThat(usesByAccount().values()).allMatch(uses -> uses < 100);

        generator.configure(Map.of("distribution", "zipfian"));
        List<Long> hot = usesByAccount().entrySet().stream()
                .filter(account -> account.getValue() > 350)
                .map(Map.Entry::getKey)
                .toList();

        // The three hottest accounts expect 1,500, 760 and 510 of the 40,000 uses.
        assertThat(hot).hasSizeBetween(3, 8).noneMatch(account -> hot.contains(account + 1));
        assertThat(check()).contains("5,000 accounts with a sum of 5,000,000");
    }

    private Map<Long, Integer> usesByAccount() {
        Map<Long, Integer> uses = new TreeMap<>();
        for (int i = 0; i < 20_000; i++) {
            LedgerRules.apply(generator.command(random).toArray(), this, (key, row) -> {
                rows.put(key, row);
                uses.merge(Bytes.wrap(key).longAt(0), 1, Integer::sum);
            });
        }
        return uses;
    }

    @Test
    void hintsNameBothAccountsUnlessTheyAreOff() {
        Bytes transfer = generator.command(random);
        List<Bytes> written = new ArrayList<>();
        LedgerRules.apply(transfer.toArray(), this, (key, row) -> written.add(Bytes.wrap(key)));
        assertThat(new LedgerApplication().keysToRead(transfer)).hasSize(2).isEqualTo(written);

        generator.configure(Map.of("hints", "false"));
        assertThat(new LedgerApplication().keysToRead(generator.command(random)))
                .isEmpty();
    }

    @Test
    void aBadCommandIsRefusedBeforeItWrites() {
        List<byte[]> written = new ArrayList<>();
        for (byte[] command : List.of(
                new byte[0],
                LedgerRules.read(1),
                LedgerRules.open(0, LedgerRules.MAX_RANGE + 1),
                LedgerRules.open(Long.MAX_VALUE, 2),
                LedgerRules.transfer(1, 1, 5, true),
                LedgerRules.transfer(1, 5000, 5, true))) {
            assertThatThrownBy(() -> LedgerRules.apply(command, this, (key, row) -> written.add(key)))
                    .isInstanceOf(LedgerRules.BadRequestException.class);
        }
        assertThat(written).isEmpty();
    }
}
