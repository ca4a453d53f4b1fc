package io.quorate.statemachine.node.lineage.core;

import io.quorate.statemachine.node.lineage.core.Declaration.Item;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts facts to and from their stored form. Release 0.5 passes on a known item with a subject that it does not use, so each later kind
 * of fact is stored that way. A declaration that this build cannot read is kept and passed on, too.
 */
final class FactCodec {
    private static final String SCHEDULE = "schedule";
    private static final String KEEP = "schedule-keep";
    private static final String STANDBY = "standby/";
    private static final String WHOLE = "whole/";
    private static final String HALF = "half/";
    private static final String GUARD = "guard/";
    private static final String UNGUARDED = "unguarded/";
    private static final String SECRET = "secret/";
    private static final String FENCEABLE = "fenceable";
    private static final String LASTING = "lasting";

    private record Fields(String subject, long value, String example) {
        Fields(String subject, long value) {
            this(subject, value, "");
        }

        String after(String prefix) {
            return subject.substring(prefix.length());
        }

        UUID group() {
            return UUID.fromString(subject.substring(subject.indexOf('/') + 1));
        }
    }

    private record Form<F extends Fact>(
            Class<F> type, Item item, Predicate<String> subjects, Function<F, Fields> write, Function<Fields, F> read) {
        Fields fieldsOf(Fact fact) {
            return write.apply(type.cast(fact));
        }
    }

    private static final Map<Class<?>, Form<?>> FORMS = Stream.<Form<?>>of(
                    new Form<>(
                            Fact.Voters.class,
                            Item.VOTERS,
                            String::isEmpty,
                            it -> new Fields("", it.count()),
                            it -> new Fact.Voters(it.value)),
                    new Form<>(
                            Fact.Secret.class,
                            Item.VOTERS,
                            subject -> subject.startsWith(SECRET),
                            it -> new Fields(SECRET + it.value(), 1),
                            it -> new Fact.Secret(it.group())),
                    new Form<>(
                            Fact.StripedFiles.class,
                            Item.FILES,
                            String::isEmpty,
                            it -> new Fields("", flag(it.present())),
                            it -> new Fact.StripedFiles(it.value > 0)),
                    new Form<>(
                            Fact.OpenLosses.class,
                            Item.LOSSES,
                            String::isEmpty,
                            it -> new Fields("", it.count(), it.example()),
                            it -> new Fact.OpenLosses(it.value, it.example)),
                    new Form<>(
                            Fact.LossesReported.class,
                            Item.REPORTED,
                            String::isEmpty,
                            it -> new Fields("", it.linkStamp()),
                            it -> new Fact.LossesReported(it.value)),
                    new Form<>(
                            Fact.RecoveredStandby.class,
                            Item.RECOVERED_STANDBY,
                            any -> true,
                            it -> new Fields(it.group().toString(), 1),
                            it -> new Fact.RecoveredStandby(it.group())),
                    new Form<>(
                            Fact.Returned.class,
                            Item.RESTORED,
                            String::isEmpty,
                            it -> new Fields("", it.linkStamp()),
                            it -> new Fact.Returned(it.value)),
                    new Form<>(
                            Fact.Descent.class,
                            Item.OF_COPY,
                            any -> true,
                            it -> new Fields(
                                    Long.toString(it.generation()),
                                    it.timelines(),
                                    it.group().toString()),
                            it -> new Fact.Descent(Long.parseLong(it.subject), it.value, UUID.fromString(it.example))),
                    new Form<>(
                            Fact.GivenUp.class,
                            Item.GIVEN_UP,
                            any -> true,
                            it -> new Fields(it.name(), it.stamp()),
                            it -> new Fact.GivenUp(it.subject, it.value)),
                    new Form<>(Fact.Split.class, Item.SPLIT, any -> true, FactCodec::writeSplit, FactCodec::readSplit),
                    new Form<>(
                            Fact.Replaced.class,
                            Item.REPLACED,
                            any -> true,
                            it -> new Fields(it.group().toString(), it.timeline(), it.fenceable() ? FENCEABLE : ""),
                            it -> new Fact.Replaced(it.group(), it.value, it.example.equals(FENCEABLE))),
                    new Form<>(
                            Fact.Whole.class,
                            Item.VOTERS,
                            subject -> subject.startsWith(WHOLE),
                            it -> new Fields(WHOLE + it.group(), it.timeline()),
                            it -> new Fact.Whole(it.group(), it.value)),
                    new Form<>(
                            Fact.Half.class,
                            Item.VOTERS,
                            subject -> subject.startsWith(HALF),
                            it -> new Fields(HALF + it.group(), it.timeline()),
                            it -> new Fact.Half(it.group(), it.value)),
                    new Form<>(
                            Fact.LocalStandby.class,
                            Item.VOTERS,
                            subject -> subject.startsWith(STANDBY),
                            it -> new Fields(STANDBY + it.shard(), flag(it.attached())),
                            it -> new Fact.LocalStandby(new ShardId(it.after(STANDBY)), it.value > 0)),
                    new Form<>(
                            Fact.Guard.class,
                            Item.VOTERS,
                            subject -> subject.startsWith(GUARD),
                            it -> new Fields(GUARD + it.group(), it.digest(), Long.toString(it.firstDigest())),
                            it -> new Fact.Guard(it.group(), it.value, Long.parseLong(it.example))),
                    new Form<>(
                            Fact.ArbiterLost.class,
                            Item.ARBITER,
                            any -> true,
                            it -> new Fields(it.group().toString(), it.setAgain() ? 2 : 1, it.lasting() ? LASTING : ""),
                            it -> new Fact.ArbiterLost(it.group(), it.value != 1, it.example.equals(LASTING))),
                    new Form<>(
                            Fact.ArbiterRemoved.class,
                            Item.VOTERS,
                            subject -> subject.startsWith(UNGUARDED),
                            it -> new Fields(UNGUARDED + it.group(), 1),
                            it -> new Fact.ArbiterRemoved(it.group())),
                    new Form<>(
                            Fact.BackupPeriod.class,
                            Item.FILES,
                            SCHEDULE::equals,
                            it -> new Fields(SCHEDULE, it.everyMillis(), it.place()),
                            it -> new Fact.BackupPeriod(it.value, it.example)),
                    new Form<>(
                            Fact.BackupsKept.class,
                            Item.FILES,
                            KEEP::equals,
                            it -> new Fields(KEEP, it.count()),
                            it -> new Fact.BackupsKept(it.value)),
                    new Form<>(
                            Fact.ScheduleReported.class,
                            Item.REPORTED,
                            SCHEDULE::equals,
                            it -> new Fields(SCHEDULE, it.promotionStamp()),
                            it -> new Fact.ScheduleReported(it.value)))
            .collect(Collectors.toUnmodifiableMap(Form::type, form -> form));

    private FactCodec() {}

    private static long flag(boolean set) {
        return set ? 1 : 0;
    }

    private static Fields writeSplit(Fact.Split split) {
        String promotedIn = split.promotedIn().isPresent()
                ? Integer.toString(split.promotedIn().getAsInt())
                : "";
        return new Fields(split.group().toString(), split.timelines(), promotedIn);
    }

    private static Fact.Split readSplit(Fields fields) {
        return new Fact.Split(
                fields.group(),
                fields.value,
                fields.example.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(fields.example)));
    }

    static Declaration encode(Side side, long stamp, Fact fact) {
        Form<?> form = FORMS.get(fact.getClass());
        Fields fields = form.fieldsOf(fact);
        return new Declaration(side, form.item, fields.subject, stamp, fields.value, fields.example);
    }

    /** Returns the facts of one kind among these declarations. */
    static <F extends Fact> Stream<Declared<F>> decode(List<Declaration> stored, Class<F> type) {
        Form<?> form = FORMS.get(type);
        return stored.stream()
                .filter(it -> it.item() == form.item && form.subjects.test(it.subject()))
                .flatMap(it ->
                        read(form, it).map(fact -> new Declared<>(it.side(), it.stamp(), type.cast(fact))).stream());
    }

    private static Optional<Fact> read(Form<?> form, Declaration stored) {
        try {
            return Optional.of(form.read.apply(new Fields(stored.subject(), stored.value(), stored.example())));
        } catch (IllegalArgumentException ofAnotherBuild) {
            return Optional.empty();
        }
    }
}
