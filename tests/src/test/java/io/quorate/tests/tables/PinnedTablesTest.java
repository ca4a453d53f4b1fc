package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tables.Request;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.OutboxRequests.Verdict;
import io.quorate.tables.wire.Reserved;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.tests.tables.Library.Book;
import io.quorate.tests.tables.Library.Put;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * The artifact is part of its users' apply functions, so replicas with different releases of it must store and answer the same bytes. Add to
 * the fixture, but never change a line of it.
 */
class PinnedTablesTest {
    private final StringBuilder transcript = new StringBuilder();

    @Test
    void requestsResultsRefusalsCursorsAndTheStoreKeepTheirBytes() throws IOException {
        try (ShardDriver shard = ShardDriver.of(() -> Level12.of(new Library()), 1)) {
            Book red = new Book("a", 1, "ann", "red");
            Bytes insert = new Reserved.Insert(
                            "books", List.of(Codecs.NEWEST.of(Book.class).encode(red.at("b")), Bytes.utf8("?")))
                    .encode();
            send(shard, new Put(red, new Book("a", -300, "zoë", "red"), red.at("z")));
            send(shard, new Put(new Book("a", 2, "ann", "blue", "", Optional.of(1999L))));
            send(shard, new Library.Date("a", 1, 1999));
            send(shard, new Library.Overdue("a", 1));
            send(shard, new Library.Lend("a", 1, Duration.ofDays(1)));
            send(shard, new Library.Lend("a", 9, Duration.ofDays(1)));
            send(shard, new Library.Lend("a", 1, Duration.ofDays(1_000_001)));
            send(shard, new Library.Announce("a", List.of("one", "two")));
            send(shard, insert);
            send(shard, Bytes.utf8("put a 1"));
            send(shard, new TupleWriter().string("Remove").integer(1).toBytes());
            TupleWriter put =
                    new TupleWriter().string("Put").string("a").begin().begin();
            send(shard, put.string("a").integer(1).string("nobody").end().end().toBytes());
            send(shard, new Reserved.Describe().encode());
            send(shard, new Reserved.Acknowledge("mails", List.of()).encode());
            ask(shard, new Library.ByAuthor(true, Optional.empty(), 1));
            ask(shard, new Library.ByAuthor(true, Optional.of("AA"), 1));
            ask(shard, new Library.ByAuthor(true, Optional.empty(), 0));
            ask(shard, new Library.ByCode("a", "red"));
            ask(shard, new Reserved.ReadEvents("notices", Optional.empty()).encode());
            ask(shard, new Reserved.ReadRows("books", Bytes.EMPTY, Optional.empty(), 1).encode());

            shard.beginUpgrade(2);
            send(shard, new Library.Date("a", 1, 1999));
            ask(shard, new Library.ByCode("a", "red"));
            dump(shard);
            shard.upgrade(2);
            ask(shard, new Library.ByCode("a", "red"));
            send(shard, new Put(new Book("z", 2, "ann", "red")));
            send(shard, insert);
            Bytes event = new TupleWriter().string("a").integer(6).integer(0).toBytes();
            send(shard, new Reserved.Acknowledge("notices", List.of(event)).encode());
            ShardDriver half = shard.splitAt("m").get(0);
            send(half, new Put(red, red.at("z")));
            dump(half);
        }
        try (InputStream fixture = getClass().getResourceAsStream("pinned.txt")) {
            assertThat(transcript.toString()).isEqualTo(new String(fixture.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private void send(ShardDriver shard, Request<?> command) {
        send(shard, Library.SCHEMA.encode(command));
    }

    private void send(ShardDriver shard, Bytes command) {
        var outcome = shard.append(command);
        if (outcome instanceof Committed done) {
            add(
                    done.result().refused() ? "refused" : "applied",
                    command,
                    done.result().value());
        } else {
            // These are also the refusals of a replica that finds such a command in its log.
            add("rejected", command, Bytes.utf8(((Rejected) outcome).message()));
        }
    }

    private void ask(ShardDriver shard, Request<?> query) {
        ask(shard, Library.SCHEMA.encode(query));
    }

    private void ask(ShardDriver shard, Bytes query) {
        add("answered", query, shard.query(query));
    }

    private void dump(ShardDriver shard) {
        shard.state().forEach((key, value) -> add("stored", key, value));
        shard.timers().forEach(timer -> add("timer", timer.id(), timer.command()));
    }

    private void add(String kind, Bytes first, Bytes second) {
        transcript
                .append((kind + " " + escaped(first) + " => " + escaped(second)).strip())
                .append('\n');
    }

    private static String escaped(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        for (byte each : bytes.toArray()) {
            boolean plain = each >= ' ' && each <= '~' && each != '\\';
            text.append(
                    plain ? String.valueOf((char) each) : "\\" + HexFormat.of().toHexDigits(each));
        }
        return text.toString();
    }

    @Test
    void leasesCountsAndSetAsideEventsKeepTheirBytesAtLevel14() throws IOException {
        try (ShardDriver shard = ShardDriver.of(Library::new, 2)) {
            send(shard, new Library.Announce("a", List.of("one", "two")));
            Bytes read = new OutboxRequests.ReadReady("notices", Optional.empty(), 2, 3).encode();
            List<EventKey> events = OutboxRequests.Ready.CODEC.decode(shard.query(read)).events().stream()
                    .map(OutboxRequests.ReadyEvent::key)
                    .toList();
            List<EventKey> first = events.subList(0, 1);
            ask(shard, read);
            for (Verdict verdict : List.of(Verdict.FAILED, Verdict.RELEASED, Verdict.HOPELESS)) {
                shard.advanceTime(Duration.ofMinutes(1));
                Bytes claim = new OutboxRequests.Claim("notices", 1000, 3, events).encode();
                Bytes answer = shard.apply(claim).value();
                add("applied", claim, answer);
                long lease = OutboxRequests.Claimed.CODEC.decode(answer).lease();
                send(shard, new OutboxRequests.Extend("notices", lease, 2000, events).encode());
                dumpOutbox(shard);
                send(shard, new OutboxRequests.Settle("notices", lease, verdict, first, "no luck").encode());
                dumpOutbox(shard);
            }
            ask(shard, new OutboxRequests.ReadSetAside("notices", Optional.empty()).encode());
            send(shard, new OutboxRequests.Resolve("notices", first, true).encode());
            send(shard, new OutboxRequests.Settle("notices", 0, Verdict.DONE, events, "").encode());
            send(shard, new OutboxRequests.Advance("notices").encode());
            send(shard, new OutboxRequests.ResendRows("notices").encode());
            send(shard, new OutboxRequests.Reset("notices").encode());
            dumpOutbox(shard);
        }
        try (InputStream fixture = getClass().getResourceAsStream("pinned-outbox.txt")) {
            assertThat(transcript.toString()).isEqualTo(new String(fixture.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private void dumpOutbox(ShardDriver shard) {
        shard.state().forEach((key, value) -> {
            if (escaped(key).contains("notices")) {
                add("stored", key, value);
            }
        });
    }

    @Test
    void theLastEventAndThePartsOfARowKeepTheirBytesAtLevel13() {
        try (ShardDriver shard = ShardDriver.of(Library::new, 2)) {
            send(shard, new Library.Announce("a", List.of("one")));
            send(shard, new Reserved.InsertPart("books", new UUID(1, 2), 1, Bytes.utf8("x"), false).encode());
            dump(shard);
        }
        String part = "0\\00\\00\\00\\00\\00\\00\\00\\01\\00\\00\\00\\00\\00\\00\\00\\02\\15\\01";
        assertThat(transcript.toString().lines().filter(line -> line.matches(".*(InsertPart|import|last event).*")))
                .containsExactly(
                        "applied \\fe\\02InsertPart\\00\\02books\\00" + part + "\\01x\\00 => \\14",
                        "stored \\14\\02import\\00" + part + " => x",
                        "stored \\14\\02last event\\00 => \\1b\\06*\\99\\ba\\0c`\\00");
    }
}
