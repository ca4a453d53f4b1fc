package io.quorate.tables;

import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.tables.calls.TableService;
import io.quorate.tables.wire.CallQuery;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Joins the answers of all shards to one query. The client does that itself, unless they hold sealed pages, for which it has no key. */
record ShardMerge<R>(Handler<?, R> handler, Shards shards) {
    /** A request to merge takes further results until it has this size. */
    private static final int REQUEST_BYTES = 2 << 20;

    /** @throws Refusal if a shard or the merge has refused; the future may also fail with one */
    CompletableFuture<R> of(Collection<QueryResult> answers) {
        List<Bytes> results = resultsIn(answers);
        try {
            return CompletableFuture.completedFuture(here(results));
        } catch (SealedPageException needsKey) {
            return atReplica(results);
        }
    }

    /** Does the same, and waits. */
    R await(Collection<QueryResult> answers) {
        List<Bytes> results = resultsIn(answers);
        try {
            return here(results);
        } catch (SealedPageException needsKey) {
            return TableService.await(atReplica(results));
        }
    }

    private static List<Bytes> resultsIn(Collection<QueryResult> answers) {
        return answers.stream()
                .map(answer -> QueryAnswers.result(answer.value()))
                .toList();
    }

    private R here(List<Bytes> results) {
        List<R> each = results.stream().map(handler.results()::decode).toList();
        return each.stream().skip(1).reduce(each.getFirst(), handler::merge);
    }

    private CompletableFuture<R> atReplica(List<Bytes> results) {
        return shards.any()
                .thenCompose(shard -> atReplica(shard, results.getFirst(), results.subList(1, results.size())));
    }

    private CompletableFuture<R> atReplica(ShardClient shard, Bytes merged, List<Bytes> rest) {
        if (rest.isEmpty()) {
            return CompletableFuture.completedFuture(handler.results().decode(merged));
        }
        List<Bytes> batch = new ArrayList<>(List.of(merged));
        for (long bytes = 0;
                bytes < REQUEST_BYTES && batch.size() <= rest.size();
                bytes += batch.getLast().length()) {
            batch.add(rest.get(batch.size() - 1));
        }
        Bytes query = new CallQuery(
                        new CallQuery.Merge(handler.name(), handler.shapes().encode(), batch))
                .encode();
        return shard.query(query, ReadConsistency.EVENTUAL, ReadPreference.PRIMARY_PREFERRED)
                .thenCompose(answer -> atReplica(
                        shard, QueryAnswers.result(answer.value()), rest.subList(batch.size() - 1, rest.size())));
    }
}
