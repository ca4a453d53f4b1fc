package io.quorate.wal.stripe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.stripe.StripeCommand.Begin;
import io.quorate.wal.stripe.StripeCommand.Delete;
import io.quorate.wal.stripe.StripeCommand.Expire;
import io.quorate.wal.stripe.StripeCommand.Move;
import io.quorate.wal.stripe.StripeCommand.Publish;
import io.quorate.wal.stripe.StripeCommand.Settle;
import io.quorate.wal.stripe.StripeCommand.Tier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StripedObjectsTest {
    private static final StripeForm FORM = new StripeForm(Redundancy.parse("raid5:2+1"), 4096);
    private static final List<NodeId> NODES = nodes(1, 2, 3);

    private final StripedObjects objects = new StripedObjects();

    private static List<NodeId> nodes(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> new NodeId("n" + number))
                .toList();
    }

    private ApplyResult apply(long lsn, StripeCommand command) {
        return apply(lsn, 0, command);
    }

    private ApplyResult apply(long lsn, long millis, StripeCommand command) {
        LogRecord record = LogRecord.sessionless(EntryKind.STRIPE, command.encode());
        return objects.apply(new LogEntry(new Lsn(lsn), 1, millis, record));
    }

    private static Begin begin(String name, long replaces) {
        return new Begin(name, FORM, NODES, new Lsn(replaces), 1000);
    }

    private static Publish publish(String name, long version, Integer... held) {
        return new Publish(name, new Lsn(version), Set.of(held), 10_000, 7);
    }

    private static void assertRefused(ApplyResult result, String why) {
        assertThat(result.refused()).as("%s", result.value().utf8()).isTrue();
        assertThat(result.value().utf8()).contains(why);
    }

    private StripedObject find(String name) {
        return objects.list().find(name).orElseThrow();
    }

    @Test
    void anObjectIsVisibleOnceEnoughOfItIsDurable() {
        assertThat(apply(5, begin("a/b", 0))).isEqualTo(ApplyResult.OK);
        assertThat(objects.list().find("a/b")).isEmpty();
        assertThat(objects.list().drafts()).hasSize(1);
        assertRefused(apply(6, publish("a/b", 5, 0, 1)), "raid5:2+1 needs 3 at least");
        assertThat(apply(7, publish("a/b", 5, 0, 1, 2))).isEqualTo(ApplyResult.OK);
        assertThat(apply(8, publish("a/b", 5, 0, 1, 2))).as("repeated").isEqualTo(ApplyResult.OK);
        assertThat(objects.list().drafts()).isEmpty();
        assertThat(find("a/b").held()).containsExactly(0, 1, 2);
        assertThat(find("a/b").length()).isEqualTo(10_000);
        assertThat(find("a/b").seats())
                .extracting(seat -> seat.place().toString())
                .containsExactly("n1@5", "n2@5", "n3@5");
    }

    @Test
    void ofTwoWritersTheLaterOneWins() {
        apply(5, begin("a", 0));
        apply(6, begin("a", 0));
        assertRefused(apply(7, publish("a", 5, 0, 1, 2)), "another writer began it anew");
        assertThat(apply(8, publish("a", 6, 0, 1, 2)).refused()).isFalse();
        assertThat(find("a").version()).isEqualTo(new Lsn(6));
    }

    @Test
    void anObjectIsReplacedOnlyByOneThatKnowsIt() {
        apply(5, begin("a", 0));
        apply(6, publish("a", 5, 0, 1, 2));
        assertRefused(apply(7, begin("a", 0)), "an object a already, of version 5");
        assertRefused(apply(7, begin("b", 3)), "object b is gone");
        assertThat(apply(8, begin("a", 5)).refused()).isFalse();
        apply(9, new Delete("a", new Lsn(5)));
        assertThat(objects.list().published()).isEmpty();
        assertRefused(apply(10, publish("a", 8, 0, 1, 2)), "object a is gone");
    }

    @Test
    void aWriterThatTakesTooLongIsGivenUpByTheTimeOfTheLog() {
        apply(5, 100, begin("a", 0));
        apply(6, 1099, new Expire("a", new Lsn(5)));
        assertThat(objects.list().drafts()).hasSize(1);
        apply(7, 1100, new Expire("a", new Lsn(4)));
        assertThat(objects.list().drafts()).hasSize(1);
        apply(8, 1100, new Expire("a", new Lsn(5)));
        assertThat(objects.list().drafts()).isEmpty();
        assertRefused(apply(9, publish("a", 5, 0, 1, 2)), "took too long");
    }

    @Test
    void chunksMoveToWhereTheLastRebuildWroteThem() {
        apply(5, begin("a", 0));
        apply(6, publish("a", 5, 0, 1, 2));
        assertRefused(apply(7, new Move("a", new Lsn(5), 0, new NodeId("n2"))), "n2 holds another chunk");
        assertRefused(apply(7, new Move("a", new Lsn(5), 3, new NodeId("n4"))), "no such chunk");
        apply(8, new Move("a", new Lsn(5), 0, new NodeId("n4")));
        assertRefused(apply(9, new Move("a", new Lsn(5), 1, new NodeId("n4"))), "n4 holds another chunk");
        apply(10, new Move("a", new Lsn(5), 0, new NodeId("n1")));
        assertRefused(apply(11, new Settle("a", new Lsn(5), 0, new Lsn(8))), "others are being written");
        assertThat(apply(12, new Settle("a", new Lsn(5), 0, new Lsn(10))).refused())
                .isFalse();
        assertThat(apply(13, new Settle("a", new Lsn(5), 0, new Lsn(10))).refused())
                .as("repeated")
                .isFalse();
        assertThat(find("a").seats().get(0).place()).hasToString("n1@10");
        assertThat(find("a").seats().get(0).next()).isEmpty();
    }

    @Test
    void objectsAreStoredWithTheState() {
        apply(5, begin("a", 0));
        apply(6, publish("a", 5, 0, 1, 2));
        apply(7, new Move("a", new Lsn(5), 1, new NodeId("n9")));
        apply(8, begin("a", 5));
        apply(9, begin("b", 0));
        apply(9, new Tier(Optional.of(new TierPolicy(FORM, 5))));
        StripedObjects loaded = new StripedObjects();
        objects.drainChanges().forEach((name, stored) -> loaded.load(name, stored.orElseThrow()));
        assertThat(loaded.list()).isEqualTo(objects.list());
        assertThat(StripedObjects.Listing.decode(objects.list().encode())).isEqualTo(objects.list());
        assertThat(objects.drainChanges()).isEmpty();
        apply(10, new Delete("b", new Lsn(9)));
        assertThat(objects.drainChanges())
                .hasSize(1)
                .allSatisfy((name, stored) -> assertThat(stored).isEmpty());
        objects.end();
        assertThat(objects.drainChanges().keySet()).containsExactlyInAnyOrder("a", "");
        assertThat(objects.list()).isEqualTo(StripedObjects.Listing.EMPTY);
    }

    @Test
    void filesOfUsersAreAllButTheLogAndTheFirstOfThemAreNamed() {
        List<NodeId> nodes = IntStream.range(0, FORM.redundancy().width())
                .mapToObj(n -> new NodeId("n" + n))
                .toList();
        List<StripedObject> all = Stream.of("a b c d e f g h i j k log/1".split(" "))
                .map(name -> StripedObject.begun(name, new Lsn(1), FORM, nodes))
                .toList();
        List<String> files = UserFiles.of(new StripedObjects.Listing(all, List.of(), Optional.empty()));
        assertThat(UserFiles.warning(files).orElseThrow()).contains(": a, b,", "j and 1 more.");
    }

    @Test
    void segmentsInStripesCountWhereTheyFollowOneAnother() {
        long lsn = 1;
        for (int[] range : new int[][] {{1, 10}, {11, 15}, {20, 30}}) {
            ColdSegment segment = new ColdSegment(new Lsn(range[0]), new Lsn(range[1]));
            assertThat(ColdSegment.of(segment.name())).contains(segment);
            apply(lsn, begin(segment.name(), 0));
            apply(lsn + 1, publish(segment.name(), lsn, 0, 1, 2));
            lsn += 2;
        }
        assertThat(ColdSegment.of("log/5")).isEmpty();
        assertThat(objects.firstNotCold(new Lsn(1))).isEqualTo(new Lsn(16));
        assertThat(objects.firstNotCold(new Lsn(12))).isEqualTo(new Lsn(16));
        assertThat(objects.firstNotCold(new Lsn(17))).isEqualTo(new Lsn(17));
        assertThat(objects.firstNotCold(new Lsn(25))).isEqualTo(new Lsn(31));
        apply(lsn, new Delete(new ColdSegment(new Lsn(11), new Lsn(15)).name(), new Lsn(3)));
        assertThat(objects.firstNotCold(new Lsn(1))).isEqualTo(new Lsn(11));
    }

    @Test
    void logThatReadersNeedKeepsItsContentAndSomeRedundancy() {
        String name = new ColdSegment(new Lsn(1), new Lsn(10)).name();
        StripeForm bare = new StripeForm(Redundancy.parse("raid0:3"), 4096);
        assertRefused(apply(1, new Begin(name, bare, NODES, Lsn.ZERO, 1)), "not kept without redundancy");
        assertRefused(apply(1, new Tier(Optional.of(new TierPolicy(bare, 5)))), "not kept without redundancy");
        apply(2, begin(name, 0));
        apply(3, publish(name, 2, 0, 1, 2));
        apply(4, begin(name, 2));
        assertRefused(
                apply(5, new Publish(name, new Lsn(4), Set.of(0, 1, 2), 10_000, 8)),
                "another form, and no other content");
        assertThat(apply(6, publish(name, 4, 0, 1, 2)).refused()).isFalse();
    }

    @Test
    void everyChangeIsReadAsItWasWritten() {
        Lsn lsn = new Lsn(77);
        List<StripeCommand> commands = List.of(
                begin("x", 4),
                publish("x", 3, 2, 0),
                new Delete("x", lsn),
                new Expire("x", lsn),
                new Tier(Optional.empty()),
                new Move("x", lsn, 2, new NodeId("n1")),
                new Settle("x", lsn, 1, new Lsn(5)));
        assertThat(commands)
                .extracting(Object::getClass)
                .containsExactlyInAnyOrderElementsOf(Arrays.asList(StripeCommand.class.getPermittedSubclasses()));
        for (StripeCommand command : commands) {
            Bytes encoded = command.encode();
            assertThat(StripeCommand.decode(encoded)).isEqualTo(command);
            for (int length = 0; length < encoded.length(); length++) {
                Bytes cut = encoded.slice(0, length);
                assertThatThrownBy(() -> StripeCommand.decode(cut)).isInstanceOf(CorruptFormatException.class);
            }
        }
    }

    @Test
    void whatMakesNoObjectIsRefused() {
        assertRefused(apply(1, new Begin("a", FORM, nodes(1, 2), Lsn.ZERO, 1)), "there are 2 nodes");
        assertRefused(apply(1, new Begin("a", FORM, nodes(1, 2, 1), Lsn.ZERO, 1)), "n1 would hold two chunks");
        assertThatThrownBy(() -> begin("../a", 0)).hasMessageContaining("'../a'");
        assertThatThrownBy(() -> new StripeForm(FORM.redundancy(), 4095)).hasMessageContaining("multiple of 8");
    }
}
