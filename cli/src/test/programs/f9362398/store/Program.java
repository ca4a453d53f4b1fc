import static io.quorate.wal.log.Bytes.utf8;

import io.quorate.server.QuorateServer;
import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.ShardListener;
import io.quorate.statemachine.app.StateTransaction;
import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.logapp.LogCommand;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.route.Router;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import java.io.Closeable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Uses an application on the store, a route and a log. The arguments are the file for the results, a directory, and two free addresses. */
public final class Program {
    private static final ShardId LOW = new ShardId("low");
    private static final ShardId HIGH = new ShardId("high");

    /** Counts words. A command is a verb and its keys, and its result lists the state in reverse. A query is a prefix. */
    private static final class Counts implements Application {
        @Override
        public String name() {
            return "counts";
        }

        @Override
        public List<Bytes> keysToRead(Bytes command) {
            return Stream.of(command.utf8().split(" ")).skip(1).map(Bytes::utf8).toList();
        }

        @Override
        public List<Bytes> routingKeysOfCommand(Bytes command) {
            return keysToRead(command);
        }

        @Override
        public List<Bytes> routingKeysOfQuery(Bytes query) {
            return List.of(query);
        }

        @Override
        public ApplyResult apply(LogEntry entry, StateTransaction state) {
            List<Bytes> keys = keysToRead(entry.payload());
            switch (entry.payload().utf8().split(" ")[0]) {
                case "count" -> keys.forEach(key -> state.put(key, utf8(state.get(key).map(Bytes::utf8).orElse("") + "|")));
                case "range" -> state.deleteRange(keys.get(0), Optional.of(keys.get(1)));
                case "prefix" -> state.deletePrefix(keys.get(0));
                default -> {
                    keys.forEach(state::deletePrefix);
                    return ApplyResult.refusal("unknown verb");
                }
            }
            List<String> rows = new ArrayList<>();
            state.scanReverse(Bytes.EMPTY, Optional.empty(), (key, value) -> rows.add(key.utf8() + value.utf8()));
            return ApplyResult.of(utf8(String.join(" ", rows)));
        }

        @Override
        public Bytes query(Bytes prefix, StateView state) {
            List<String> rows = new ArrayList<>();
            state.scanPrefix(prefix, (key, value) -> rows.add(key.utf8() + value.utf8()));
            state.scanPrefixReverse(prefix, (key, value) -> {
                rows.add("last " + key.utf8());
                return false;
            });
            return utf8(String.join(" ", rows));
        }
    }

    private record Listener(ShardId shard, CompletableFuture<String> heard, CompletableFuture<Boolean> leading)
            implements ShardListener.OfEntries {
        @Override
        public void leadershipGained(FencingToken token) {
            if (shard.equals(HIGH)) {
                leading.complete(true);
            }
        }

        @Override
        public void applied(LogEntry entry, ApplyResult result) {
            if (entry.payload().equals(utf8("count zero"))) {
                heard.complete(shard + " " + result.value().utf8());
            }
        }

        @Override
        public void gap(Lsn resumesAfter) {}
    }

    public static void main(String[] args) throws Exception {
        Results.show("end of a prefix", StateView.endOfPrefix(utf8("ab")), StateView.endOfPrefix(Bytes.EMPTY));
        NodeBuilder builder = QuorateNode.builder("n1", args[2], Path.of(args[1]))
                .application(Counts::new)
                .bootstrap(List.of(args[2]))
                .initialShard("low", "counts")
                .initialShard("high", "counts", Consensus.of("paxos"))
                .initialShard("audit", "log")
                .initialRoute("words", new KeyRanges(List.of(new KeyRanges.Range("", "m", LOW), new KeyRanges.Range("m", "", HIGH))));
        try (QuorateServer server = QuorateServer.builder(builder).start();
                QuorateClient client = QuorateClient.of(args[2])) {
            server.node().awaitFormed(Duration.ofMinutes(2));
            Router router = Router.open(client, "words");
            ranges(router.atAll(List.of(utf8("a"), utf8("c"))));
            Results.show("keys of two shards", append(router.atAll(List.of(utf8("a"), utf8("z"))), "count a z"));
            Results.fails("no keys", () -> router.atAll(List.of()));
            listen(server.node(), router);
            AppendOutcome logged = client.shard(new ShardId("audit")).appendAndWait(LogCommand.append(utf8("line")).encode());
            Results.show("log", LogCommand.append(utf8("line")).encode(), logged instanceof AppendOutcome.Committed);
            Results.show("serving", server.isServing());
        }
        Results.save(args[0]);
    }

    private static void ranges(ShardClient shard) {
        for (String command : List.of("count a ab abc b bc c", "range ab b", "count ab b", "refuse a b", "prefix b", "range c a", "count bc")) {
            Results.show(command, append(shard, command), shard.queryAndWait(utf8("a")).value());
        }
    }

    private static void listen(QuorateNode node, Router router) throws Exception {
        CompletableFuture<String> heard = new CompletableFuture<>();
        CompletableFuture<Boolean> leading = new CompletableFuture<>();
        try (Closeable listening = node.listenToRoute("words", shard -> new Listener(shard, heard, leading))) {
            leading.get(2, TimeUnit.MINUTES);
            append(router.at(utf8("zero")), "count zero");
            Results.show("listener of a route", heard.get(2, TimeUnit.MINUTES));
        }
    }

    private static Object append(ShardClient shard, String command) {
        AppendOutcome outcome = shard.appendAndWait(utf8(command));
        if (outcome instanceof AppendOutcome.Committed committed) {
            return committed.result().value();
        }
        return outcome instanceof AppendOutcome.Rejected rejected ? rejected.reason() : outcome.getClass().getSimpleName();
    }
}
