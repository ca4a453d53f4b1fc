package io.quorate.tables.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.wal.log.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Two builds of one application, of which the second adds a field, a constant and a record. */
class ShapeChangeTest {
    /** The first build. */
    sealed interface Old {
        enum Size {
            SMALL
        }

        record Item(String name) {}

        record Order(String id, Size size, List<Item> items) implements Old {}
    }

    /** The second build. */
    sealed interface New {
        enum Size {
            HUGE,
            SMALL
        }

        record Item(String name, int count) {}

        record Order(String id, Size size, List<Item> items, Optional<String> note) implements New {}

        record Cancel(String id) implements New {}
    }

    private static final TupleCodec<Old> OLD = Codecs.NEWEST.of(Old.class);
    private static final Codecs BOTH = Codecs.NEWEST
            .added(2, New.Order.class, "note")
            .added(2, New.Item.class, "count")
            .added(2, New.Size.class, "HUGE")
            .added(2, New.class, "Cancel");
    private static final TupleCodec<New> FIRST = BOTH.at(1).of(New.class);
    private static final TupleCodec<New> SECOND = BOTH.at(2).of(New.class);
    private static final Old STORED = new Old.Order("o", Old.Size.SMALL, List.of(new Old.Item("pen")));

    private static New order(New.Size size, int count, String note) {
        return new New.Order("o", size, List.of(new New.Item("pen", count)), Optional.ofNullable(note));
    }

    @Test
    void anOldValueOpensAndKeepsItsBytes() {
        New opened = SECOND.decode(OLD.encode(STORED));
        assertThat(opened).isEqualTo(order(New.Size.SMALL, 0, null)).isEqualTo(FIRST.decode(OLD.encode(STORED)));
        assertThat(SECOND.encode(opened)).isEqualTo(OLD.encode(STORED));
    }

    @Test
    void theFirstVersionOfTheNewBuildWritesWhatTheOldBuildWrites() {
        assertThat(FIRST.shape()).isEqualTo(OLD.shape());
        assertThat(FIRST.encode(order(New.Size.SMALL, 3, "gift"))).isEqualTo(OLD.encode(STORED));
        assertThatThrownBy(() -> FIRST.encode(order(New.Size.HUGE, 0, null)))
                .hasMessage("field size: this version has no constant \"HUGE\"");
    }

    @Test
    void theFirstVersionOfTheNewBuildRefusesWithTheWordsOfTheOldBuild() {
        for (New newer : List.of(
                order(New.Size.HUGE, 0, null),
                order(New.Size.SMALL, 3, null),
                order(New.Size.SMALL, 0, "gift"),
                new New.Cancel("o"))) {
            Bytes input = SECOND.encode(newer);
            assertThat(SECOND.decode(input)).isEqualTo(newer);
            assertThatThrownBy(() -> FIRST.decode(input))
                    .isInstanceOf(CodecException.class)
                    .hasMessage(catchThrowable(() -> OLD.decode(input)).getMessage());
        }
    }

    @Test
    void anOldClientSkipsNewFields() {
        Bytes input = SECOND.encode(order(New.Size.SMALL, 3, "gift"));
        assertThat(Codecs.NEWEST.lenient().of(Old.class).decode(input)).isEqualTo(STORED);
    }

    record Renamed(String title) {}

    record Retyped(long name) {}

    record Stamped(String name, Instant at) {}

    @Test
    void onlyAdditionsAreCompatible() {
        assertThat(SECOND.shape().conflictWith(OLD.shape())).isEmpty();
        assertThat(OLD.shape().conflictWith(OLD.shape())).isEmpty();
        assertThat(conflict(New.class, Old.class)).isEqualTo("the record Cancel was removed or renamed");
        assertThat(conflict(New.Order.class, Old.Order.class)).isEqualTo("size lost the constant HUGE");
        assertThat(conflict(New.Item.class, Old.Item.class)).startsWith("the field count was removed");
        assertThat(conflict(Old.Item.class, Renamed.class)).startsWith("the field name was removed, renamed");
        assertThat(conflict(Old.Item.class, Retyped.class)).isEqualTo("name changed from STRING to LONG");
        assertThat(conflict(Old.Item.class, Stamped.class)).startsWith("the new field at has no value");
        assertThat(new Shape.ListOf(Shape.Scalar.LONG).conflictWith(new Shape.ListOf(Shape.Scalar.INT)))
                .contains("the type changed from INT to LONG");
    }

    private static String conflict(Class<?> older, Class<?> newer) {
        return Codecs.NEWEST
                .of(newer)
                .shape()
                .conflictWith(Codecs.NEWEST.of(older).shape())
                .orElseThrow();
    }

    @Test
    void anAdditionThatOldValuesCouldNotSurviveIsRejected() {
        assertThatThrownBy(() -> BOTH.added(2, Stamped.class, "when"))
                .hasMessage("Stamped has no when, but only [name, at]");
        assertThatThrownBy(() -> BOTH.added(2, Stamped.class, "at").of(Stamped.class))
                .hasMessageEndingWith("make it an Optional");
        assertThatThrownBy(() -> BOTH.added(2, Stamped.class, "name").of(Stamped.class))
                .hasMessageEndingWith("fields are only appended");
        assertThatThrownBy(() -> BOTH.key(New.Item.class)).hasMessageEndingWith("cannot gain a field");
    }
}
