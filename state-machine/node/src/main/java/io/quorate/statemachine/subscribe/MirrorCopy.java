package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the keys that a mirror must copy before it follows the log. A key that was last written after {@code start} is left to the log,
 * so the scan needs no snapshot, and can be repeated. Blocking.
 *
 * @param before the filter whose keys the target has received already
 * @param subscribed the filter of the subscription, which sees each key as a put
 * @param start the last entry that the log does not deliver
 */
record MirrorCopy(
        KvSource from,
        KvClient to,
        KvFilter filter,
        Optional<KvFilter> before,
        Predicate<LogEntry> subscribed,
        Lsn start) {
    private static final Bytes POSITIONS = Bytes.utf8(KvMirror.POSITIONS);

    /** Bounds the concurrent reads of the target. */
    private static final int PAGE_KEYS = 256;

    /**
     * Passes on the keys that the target lacks, in pages, with their LSNs as versions.
     *
     * @throws IllegalStateException before the first page, if copying a key could overwrite a write or undo a removal in the target
     */
    void run(Consumer<List<KvEntry>> writer) {
        if (filter.operation() != KvCommand.Delete.class
                && before.filter(it -> it.includes(filter)).isEmpty()
                && scan(page -> {})) {
            scan(writer);
        }
    }

    /** Returns whether the target lacks any key. */
    private boolean scan(Consumer<List<KvEntry>> writer) {
        KvClient source = from.keys().withConsistency(ReadConsistency.LINEARIZABLE);
        KvQuery.Range range = KvQuery.prefix(filter.prefix()).withLimit(PAGE_KEYS);
        boolean any = false;
        for (Optional<Bytes> next = Optional.of(range.from()); next.isPresent(); ) {
            KvResult.Page page = source.page(range.continueAt(next.get()));
            List<KvEntry> lacking = lacking(source, page.entries());
            if (!lacking.isEmpty()) {
                writer.accept(lacking);
                any = true;
            }
            next = page.next();
        }
        return any;
    }

    private List<KvEntry> lacking(KvClient source, List<KvEntry> page) {
        Map<Bytes, KvEntry> withLsns = from.withLsns(page);
        List<KvEntry> wanted = page.stream()
                .map(entry -> withLsns.get(entry.key()))
                .filter(this::isWanted)
                .toList();
        KvClient target = to.withConsistency(ReadConsistency.LINEARIZABLE);
        List<CompletableFuture<Optional<KvEntry>>> reads =
                wanted.stream().map(entry -> target.getAsync(entry.key())).toList();
        List<KvEntry> differing = new ArrayList<>();
        Set<Bytes> taken = new HashSet<>();
        for (int i = 0; i < wanted.size(); i++) {
            KvEntry entry = wanted.get(i);
            if (KvMirror.isOwned(reads.get(i))) {
                Optional<Bytes> there = reads.get(i).join().map(KvEntry::value);
                if (!there.equals(Optional.of(entry.value()))) {
                    differing.add(entry);
                    there.ifPresent(value -> taken.add(entry.key()));
                }
            }
        }
        List<KvEntry> own = differing.isEmpty() ? differing : withoutMirrored(source, differing);
        List<String> conflicts = own.stream()
                .map(KvEntry::key)
                .filter(taken::contains)
                .map(Bytes::utf8)
                .toList();
        if (!conflicts.isEmpty()) {
            throw refusal(
                    conflicts, "the target has other values under them. Make them equal, or delete them in the target");
        }
        return own;
    }

    private boolean isWanted(KvEntry entry) {
        KvCommand.Write put = KvCommand.put(entry.key(), entry.value());
        return entry.version() <= start.value()
                && !KvFilter.begins(entry.key(), POSITIONS)
                && before.filter(it -> it.wants(put)).isEmpty()
                && subscribed.test(new LogEntry(
                        new Lsn(entry.version()), 0, 0, LogRecord.sessionless(EntryKind.USER, put.encode())));
    }

    /** A key that a mirror has brought may have been changed or removed since where it came from, so it goes no further. */
    private List<KvEntry> withoutMirrored(KvClient source, List<KvEntry> entries) {
        List<MirrorPosition> inbound = source.page(KvQuery.prefix(POSITIONS)).entries().stream()
                .flatMap(entry -> MirrorPosition.decode(entry.value()).stream())
                .toList();
        Predicate<KvEntry> mayBeMirrored = entry -> inbound.stream()
                .anyMatch(position -> position.filter()
                        .map(it -> it.wants(KvCommand.put(entry.key(), entry.value())))
                        .orElse(true));
        SortedSet<Long> lsns = new TreeSet<>();
        entries.stream().filter(mayBeMirrored).forEach(entry -> lsns.add(entry.version()));
        try {
            Set<Long> own = from.writtenByUsers(lsns);
            return entries.stream()
                    .filter(entry -> own.contains(entry.version()) || !mayBeMirrored.test(entry))
                    .toList();
        } catch (AdminException e) {
            if (e.kind() != AdminError.TRUNCATED) {
                throw e;
            }
            throw refusal(
                    entries.stream()
                            .filter(mayBeMirrored)
                            .map(entry -> entry.key().utf8())
                            .toList(),
                    "its log no longer shows whether another mirror wrote them. Copy them yourself, or choose a prefix that"
                            + " leaves them out");
        }
    }

    private IllegalStateException refusal(List<String> keys, String why) {
        return new IllegalStateException(
                "the mirror cannot copy keys of shard " + from.shard().shard() + " such as "
                        + keys.subList(0, Math.min(keys.size(), 10)) + ", because " + why + ", and start it again");
    }
}
