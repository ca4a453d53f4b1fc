import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvEntry;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.kv.client.KvDecision;
import io.quorate.statemachine.kv.client.KvWritten;
import io.quorate.statemachine.logapp.LogApplication;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.statemachine.logapp.LogPage;
import io.quorate.statemachine.logapp.LogQuery;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.subscribe.KvFilter;
import io.quorate.statemachine.subscribe.KvMirror;
import io.quorate.statemachine.subscribe.KvSource;
import io.quorate.statemachine.subscribe.Subscription;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.layout.StripeLayout;
import io.quorate.topology.parity.StripeCodec;
import io.quorate.topology.quorum.QuorumRule;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.log.WriteConcern;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.store.NewObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Uses the API of release 0.1. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final ShardId KV = new ShardId("kv");
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");

    public static void main(String[] args) throws Exception {
        Path data = Path.of(args[1]);
        values();
        segments(data.resolve("segments"));
        try (QuorateNode first = QuorateNode.lan("n1", args[2], data.resolve("n1"), Jobs::new, LogApplication::new);
                QuorateNode second = QuorateNode.lan("n2", args[3], data.resolve("n2"));
                ClusterAdmin admin = ClusterAdmin.of(args[2]);
                QuorateClient client = QuorateClient.of(args[2])) {
            Results.show("init is repeatable", admin.init(1).equals(admin.init(1)));
            for (String name : List.of("jobs", "kv", "log")) {
                admin.createShard(new ShardId(name), name, List.of(N1), 1);
            }
            Jobs.exercise(admin, client.shard(new ShardId("jobs")));
            admin.changeSlot(KV, SlotCommand.of(SlotCommand.Operation.CREATE, "mirror"));
            KvClient kv = KvClient.of(client.shard(KV));
            mirror(admin, client, kv);
            keys(kv);
            log(client.shard(new ShardId("log")));
            members(admin, kv, args[3]);
            stripes(admin);
            errors(admin, client);
        }
        Results.save(args[0]);
    }

    private static void values() {
        Results.show(
                "bytes",
                utf8("abc").crc32c(),
                utf8("abc").slice(1, 2),
                Bytes.wrap(new byte[] {-1}).compareTo(utf8("a")) > 0);
        LogEntry entry = new LogEntry(new Lsn(7), 2, 1000, LogRecord.sessionless(EntryKind.USER, utf8("x")));
        Results.show(
                "entry",
                entry.checksum(),
                entry.random().nextLong(),
                entry.record().encoded());
        Results.show(
                "kv command",
                KvCommand.transaction()
                        .ifAbsent(utf8("k"))
                        .put(utf8("k"), utf8("v"))
                        .build()
                        .encode());
        Results.fails("empty key", () -> KvCommand.put(Bytes.EMPTY, Bytes.EMPTY));
        Results.fails("shard name", () -> new ShardId("not a name"));
        Results.show(
                "quorums",
                Stream.of(QuorumRule.majority(4), QuorumRule.flexible(5, 2), QuorumRule.rsPaxos(5, 3))
                        .map(rule -> List.of(rule.write(), rule.read(), rule.failuresSurvived())));
        Route ring = new HashRing(Stream.of("a", "b", "c").map(ShardId::new).toList());
        Route ranges = new KeyRanges(List.of(new KeyRanges.Range("b", "m", KV)));
        for (String key : List.of("a", "b", "lemon", "m", "zebra")) {
            Results.show(
                    "route of " + key,
                    ring.shardOf(utf8(key).toArray()),
                    ranges.shardOf(utf8(key).toArray()));
        }
        Redundancy raid = Redundancy.parse("raid6:2+2");
        Results.show("redundancy", raid.width(), raid.failuresSurvived(), new StripeLayout(raid).seats(3));
        byte[][] chunks = {utf8("12345678").toArray(), utf8("abcdefgh").toArray(), new byte[8], new byte[8]};
        StripeCodec.of(2, 2).encode(chunks, 8);
        Results.show("parity", chunks[2], chunks[3]);
        ClientConfig config = ClientConfig.of("127.0.0.1:1");
        Results.show(
                "client defaults", config.timeout(), config.sessionTtl(), config.maxOutstanding(), config.whenFull());
    }

    private static void segments(Path path) throws IOException {
        Directory directory = Directory.onDisk(Files.createDirectories(path));
        LogIdentity identity = new LogIdentity(new ClusterId(new UUID(1, 2)), KV, Generation.FIRST);
        LogLimits limits = new LogLimits(4096, Duration.ofDays(1), Duration.ofSeconds(1));
        try (SegmentedLog log = SegmentedLog.open(directory, identity, limits)) {
            for (int i = 1; i <= 10; i++) {
                log.append(LogRecord.sessionless(EntryKind.USER, utf8("entry " + i)), 1, i * 1000L, Durability.SYNC);
            }
            log.checkpoint(new Lsn(4));
            log.truncateAfter(new Lsn(8));
        }
        try (SegmentedLog log = SegmentedLog.open(directory, identity, limits)) {
            Results.show("segments", log.first(), log.last(), log.durable(), log.checkpoint(), log.firstAt(2500));
            Results.show(
                    "segments read",
                    log.read(new Lsn(6), new SliceLimits(2, 1000)).stream().map(LogEntry::payload));
        }
    }

    private static void mirror(ClusterAdmin admin, QuorateClient client, KvClient source) {
        admin.createShard(new ShardId("copy"), "kv", List.of(N1), 1);
        KvClient target = KvClient.of(client.shard(new ShardId("copy")));
        KvFilter filter = new KvFilter(KvCommand.Write.class, utf8("m/"));
        KvMirror mirror = new KvMirror(new KvSource(admin, admin.find(KV), source), target, "mirror", filter);
        Stream.of("m/1", "m/2", "more").forEach(key -> source.put(utf8(key), utf8("v")));
        Lsn last = source.delete(utf8("m/1")).lsn().orElseThrow();
        Subscription subscription = new Subscription(admin, KV, "mirror", filter, mirror);
        while (subscription.delivered().compareTo(last) < 0) {
            subscription.deliver();
        }
        Results.show(
                "mirror", target.scan(KvQuery.prefix(utf8("m")), 10).stream().map(KvEntry::key));
    }

    private static void keys(KvClient kv) {
        Bytes key = utf8("k/a");
        long version = kv.put(key, utf8("1")).lsn().orElseThrow().value();
        Results.show(
                "get",
                kv.get(key).map(found -> List.of(found.value(), found.version() == version)),
                kv.get(utf8("none")));
        KvDecision failed = kv.compareAndSet(key, Optional.empty(), Optional.of(utf8("2")));
        Results.show(
                "failed compare",
                failed.done(),
                failed.failure().flatMap(KvResult.Failed::actual).map(KvEntry::value));
        KvCommand.Transaction change = KvCommand.transaction()
                .ifPresent(key)
                .ifVersionIs(key, version)
                .put(key, utf8("3"))
                .put(utf8("k/b"), Bytes.EMPTY)
                .put(utf8("k/c"), utf8("4"))
                .build();
        Results.show(
                "transaction twice",
                kv.transact(change).done(),
                kv.transact(change).failure().map(KvResult.Failed::condition));
        KvResult.Page page = kv.page(KvQuery.prefix(utf8("k/")).withLimit(2));
        Results.show("page", page.entries().stream().map(KvEntry::value), page.next());
        kv.deleteAsync(key).join();
        Results.show(
                "range", kv.scan(KvQuery.range(key, utf8("k/c")), 10).stream().map(KvEntry::key));
    }

    private static void log(ShardClient log) {
        log.appendAndWait(LogCommand.append(utf8("old")).encode());
        Lsn kept = ((AppendOutcome.Committed)
                        log.appendAndWait(LogCommand.append(utf8("new")).encode()))
                .lsn();
        log.appendAndWait(LogCommand.truncateBelow(kept).encode());
        LogPage page =
                LogPage.decode(log.queryAndWait(LogQuery.read(kept).encode()).value());
        Results.show("log", page.entries().stream().map(LogPage.Entry::data));
        Results.show(
                "malformed command",
                ((AppendOutcome.Committed) log.appendAndWait(utf8("?")))
                        .result()
                        .refused());
    }

    private static void members(ClusterAdmin admin, KvClient kv, String second) {
        Results.show("added node", admin.addNode(second).id().node());
        retry(() -> admin.addPeer(KV, second, Role.VOTER));
        KvWritten written = kv.withConcern(WriteConcern.ALL).put(utf8("all"), utf8("both"));
        KvClient follower = kv.withPreference(ReadPreference.SECONDARY_PREFERRED)
                .withConsistency(new ReadConsistency.Session(written.lsn().orElseThrow()));
        Results.show(
                "write to all", written.missing(), follower.get(utf8("all")).map(KvEntry::value));
        retry(() -> admin.transferLeadership(KV, N2));
        Results.show(
                "after a transfer",
                admin.leader(KV).path("leads"),
                kv.get(utf8("all")).map(KvEntry::value));
        Results.show(
                "checkpoints and digests",
                admin.checkpoint(KV).size(),
                admin.digests(KV).size());
    }

    /** An election, which a pause of the JVM can cause, fails a change of members or of the leader. The caller must then repeat it. */
    private static void retry(Runnable change) {
        for (int attempt = 1; ; attempt++) {
            try {
                change.run();
                return;
            } catch (AdminException e) {
                if (attempt == 3) {
                    throw e;
                }
            }
        }
    }

    private static void stripes(ClusterAdmin admin) throws IOException {
        try (ClusterObjects objects = admin.objects(KV)) {
            NewObject file = new NewObject("file", new StripeForm(Redundancy.parse("raid1:2"), 4096), Optional.empty());
            objects.store()
                    .write(
                            file,
                            new ByteArrayInputStream(utf8("stripe".repeat(2000)).toArray()));
            try (InputStream in =
                    objects.store().read(objects.store().find("file").orElseThrow())) {
                Results.show(
                        "striped file",
                        Bytes.wrap(in.readAllBytes()).crc32c(),
                        objects.store().find("none"));
            }
        }
    }

    private static void errors(ClusterAdmin admin, QuorateClient client) {
        ShardId copy = new ShardId("copy");
        Results.fails("existing shard", () -> admin.createShard(KV, "log", List.of(N1), 1));
        Results.fails("unknown application", () -> admin.createShard(new ShardId("other"), "none", List.of(N1), 1));
        Results.fails("node in use", () -> admin.removeNode(N2));
        Results.fails("promotion of a primary", () -> admin.promoteStandby(KV));
        Results.show(
                "large entry",
                ((AppendOutcome.Rejected) client.shard(KV).appendAndWait(Bytes.wrap(new byte[20 << 20]))).reason());
        admin.removeShard(copy);
        Results.fails("removed shard", () -> admin.find(copy));
        admin.createShard(copy, "log", List.of(N1), 1);
        Results.show(
                "recreated shard",
                admin.find(copy).application(),
                admin.find(copy).generation());
        client.close();
        Results.fails("closed client", () -> client.shard(new ShardId("other")));
    }
}
