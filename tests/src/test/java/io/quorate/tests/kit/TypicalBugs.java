package io.quorate.tests.kit;

import io.quorate.statemachine.app.StateTransaction;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The catalogue of typical bugs. Each is one mistake in {@link Rentals}, and {@link TypicalBugsTest} says what the kit must call it. */
final class TypicalBugs {
    private TypicalBugs() {}

    static final class StoresTheClock extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return name + System.currentTimeMillis();
        }
    }

    static final class StoresTodaysDate extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return name + LocalDate.now(ZoneOffset.UTC);
        }
    }

    static final class ComparesTheClock extends Rentals {
        @Override
        long now(LogEntry entry) {
            return System.currentTimeMillis();
        }
    }

    static final class SetsATimerByTheClock extends Rentals {
        @Override
        long dueFrom(LogEntry entry) {
            return Instant.now().getEpochSecond() * 1000;
        }
    }

    static final class HidesWhatTheClockHasExpired extends Rentals {
        @Override
        String show(String name, long endMillis) {
            return new Date().before(new Date(endMillis)) ? name : "free";
        }
    }

    static final class GivesTheTrimATimeBudget extends Rentals {
        @Override
        int rowsPerStep() {
            long began = System.nanoTime();
            return System.nanoTime() - began < 60_000_000_000L ? 100 : 1;
        }
    }

    static final class DrawsAnId extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return UUID.randomUUID().toString();
        }
    }

    static final class AddsJitterToATimer extends Rentals {
        @Override
        long dueFrom(LogEntry entry) {
            return entry.timestampMillis() + ThreadLocalRandom.current().nextInt(2);
        }
    }

    static final class ChangesCaseInTheDefaultLocale extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return name.toUpperCase(Locale.getDefault());
        }
    }

    static final class FormatsAPriceInAQuery extends Rentals {
        @Override
        String show(String name, long endMillis) {
            return String.format("%s pays %.2f", name, 2.5);
        }
    }

    static final class KeepsAFormatterWithTheDefaultZone extends Rentals {
        private static final DateTimeFormatter DAY = DateTimeFormatter.ISO_LOCAL_DATE.withZone(ZoneId.systemDefault());

        @Override
        String note(String name, LogEntry entry) {
            return DAY.format(Instant.ofEpochMilli(entry.timestampMillis()));
        }
    }

    static final class ShowsLocalTimeInAQuery extends Rentals {
        @Override
        String show(String name, long endMillis) {
            return Instant.ofEpochMilli(endMillis)
                    .atZone(ZoneId.systemDefault())
                    .toLocalTime()
                    .toString();
        }
    }

    static final class CountsBytesInTheDefaultCharset extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return name + name.getBytes().length;
        }
    }

    static final class DecodesInTheDefaultCharsetInAQuery extends Rentals {
        @Override
        String show(String name, long endMillis) {
            return new String(name.getBytes(StandardCharsets.UTF_8));
        }
    }

    static final class EndsALineAsTheMachineDoes extends Rentals {
        @Override
        String show(String name, long endMillis) {
            return String.format("%s%n", name);
        }
    }

    static final class ListsACopiedSet extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return String.join(",", Set.copyOf(List.of(name, "owner")));
        }
    }

    static final class ListsAHashSetOfEnums extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return new HashSet<>(List.of(DayOfWeek.SATURDAY, DayOfWeek.SUNDAY)).toString();
        }
    }

    static final class HashesAnArray extends Rentals {
        @Override
        String note(String name, LogEntry entry) {
            return name + Objects.hash(name, name.toCharArray());
        }
    }

    static final class CountsInAStaticField extends Rentals {
        private static final AtomicLong NEXT = new AtomicLong();

        @Override
        String note(String name, LogEntry entry) {
            return name + NEXT.incrementAndGet();
        }
    }

    static final class CountsInAField extends Rentals {
        private long rentals;

        @Override
        String note(String name, LogEntry entry) {
            return name + ++rentals;
        }
    }

    static final class RemembersWhatItValidated extends Rentals {
        private int checked;

        @Override
        public void validate(Bytes command, int applyVersion) {
            checked++;
        }

        @Override
        String note(String name, LogEntry entry) {
            return name + checked;
        }
    }

    static final class RemembersWhatItHinted extends Rentals {
        private int length;

        @Override
        public List<Bytes> keysToRead(Bytes command) {
            length = command.length();
            return List.of();
        }

        @Override
        String note(String name, LogEntry entry) {
            return name + length;
        }
    }

    static final class ThrowsWhenATimerFires extends Rentals {
        @Override
        void giveBack(Bytes item, StateTransaction state) {
            throw new IllegalStateException("no such rental");
        }
    }

    static final class ThrowsAtTheOlderVersion extends Rentals {
        @Override
        ApplyResult taken(int applyVersion) {
            return ApplyResult.refusal(List.of("the item is taken").get(applyVersion - 2));
        }
    }

    static final class ReadsPastTheEndInValidate extends Rentals {
        @Override
        public void validate(Bytes command, int applyVersion) {
            if (command.utf8().split(" ")[2].isEmpty()) {
                throw new IllegalArgumentException("no name");
            }
        }
    }

    static final class ThrowsInTheTrim extends Rentals {
        @Override
        int rowsPerStep() {
            throw new UnsupportedOperationException("later");
        }
    }

    static final class TrimsWhatItShouldKeep extends Rentals {
        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
            return super.trim(entry, keeps.negate(), from, state);
        }
    }

    static final class TrimsFromTheStartForEver extends Rentals {
        @Override
        public Optional<Bytes> trim(LogEntry entry, Predicate<Bytes> keeps, Bytes from, StateTransaction state) {
            return super.trim(entry, keeps, Bytes.EMPTY, state);
        }
    }
}
