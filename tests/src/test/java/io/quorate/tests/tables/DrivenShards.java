package io.quorate.tests.tables;

import io.quorate.tables.rows.TableShards;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** Routes to drivers, and lets a test act between the choice of a shard and the append. */
final class DrivenShards implements TableShards {
    final ShardDriver first;
    final List<ShardDriver> drivers = new ArrayList<>();
    Function<Integer, Optional<AppendOutcome>> beforeAppend = number -> Optional.empty();
    int maxCommandBytes = Integer.MAX_VALUE;
    int appends;
    int queries;
    IntConsumer beforeRound = number -> {};
    int rounds;
    int largestAnswerBytes;

    DrivenShards(ShardDriver first) {
        this.first = first;
        drivers.add(first);
    }

    void splitLast() {
        ShardDriver last = drivers.remove(drivers.size() - 1);
        last.deferTrims();
        drivers.addAll(last.split());
    }

    private ShardDriver owner(Bytes key) {
        return drivers.stream().filter(driver -> driver.owns(key)).findAny().orElse(first);
    }

    @Override
    public <T> Map<ShardId, T> queryEach(
            Function<ShardId, Bytes> query, Function<Bytes, T> decode, Map<ShardId, T> known) {
        beforeRound.accept(++rounds);
        Function<Bytes, T> measured = answer -> {
            largestAnswerBytes = Math.max(largestAnswerBytes, answer.length());
            return decode.apply(answer);
        };
        Map<ShardId, T> answers = new LinkedHashMap<>();
        for (ShardDriver driver : drivers) {
            ShardId id = driver.shard();
            queries += known.containsKey(id) ? 0 : 1;
            answers.put(id, known.containsKey(id) ? known.get(id) : measured.apply(driver.query(query.apply(id))));
        }
        return answers;
    }

    @Override
    public TableShards narrow(Bytes routingKey) {
        return new DrivenShards(owner(routingKey));
    }

    @Override
    public Optional<ShardId> shardOf(Bytes routingKey) {
        return Optional.of(owner(routingKey).shard());
    }

    @Override
    public CompletableFuture<AppendOutcome> append(List<Bytes> routingKeys, Bytes command) {
        if (command.length() > maxCommandBytes) {
            return CompletableFuture.completedFuture(new AppendOutcome.Rejected(RejectReason.TOO_LARGE, "too large"));
        }
        return CompletableFuture.completedFuture(beforeAppend
                .apply(++appends)
                .orElseGet(() -> owner(routingKeys.get(0)).append(command)));
    }
}
