package io.quorate.statemachine.subscribe;

import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.route.NodeCommands;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallerText;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.EntryDetails;
import io.quorate.wal.slot.EntryOutcomes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An entry of an audit trail: what was asked, when, by whom, and what came of it. Pure.
 *
 * @param callerText as {@link CallerText} describes it; foreign text
 * @param code that of a refusal
 */
public record TrailEntry(
        Lsn lsn,
        Bytes data,
        Optional<Time> time,
        Origin origin,
        Optional<String> callerText,
        Outcome outcome,
        Optional<String> code) {

    /** @param wallClock false for cluster time, which stands still while a shard has no majority */
    public record Time(Instant instant, boolean wallClock) {}

    /** What has put the entry into the log. */
    public enum Origin {
        CALL,
        TIMER,
        /** A batch of messages from a shard. */
        MESSAGES
    }

    /** What came of the entry. */
    public enum Outcome {
        APPLIED,
        REFUSED,
        /** Its conditions did not hold, or it was refused and the replica no longer knows that. */
        NO_EFFECT,
        UNKNOWN
    }

    /** Returns an entry that a shard of the application {@code log} has stored, and so has applied. */
    static TrailEntry stored(Lsn lsn, Bytes data, Optional<Time> time) {
        return new TrailEntry(lsn, data, time, Origin.CALL, Optional.empty(), Outcome.APPLIED, Optional.empty());
    }

    /** Joins the entries of a range of a log with what a replica knows of them. */
    static List<TrailEntry> join(List<LogEntry> entries, EntryOutcomes outcomes, EntryDetails details) {
        Map<Lsn, Optional<String>> refusals = details.refusals().stream()
                .collect(Collectors.toMap(EntryDetails.Refused::lsn, EntryDetails.Refused::code));
        return entries.stream()
                .map(entry -> {
                    Origin origin = originOf(entry);
                    return new TrailEntry(
                            entry.lsn(),
                            entry.payload(),
                            Optional.of(timeOf(entry, details)),
                            origin,
                            entry.record().caller(),
                            refusals.containsKey(entry.lsn())
                                    ? Outcome.REFUSED
                                    : outcomeOf(entry.lsn(), origin, outcomes),
                            refusals.getOrDefault(entry.lsn(), Optional.empty()));
                })
                .toList();
    }

    static Time timeOf(LogEntry entry, EntryDetails details) {
        Optional<Long> wall = details.wallClockMillis(entry);
        return new Time(Instant.ofEpochMilli(wall.orElse(entry.timestampMillis())), wall.isPresent());
    }

    /** A batch that was accepted may hold messages that were refused, repeated or put off. */
    private static Outcome outcomeOf(Lsn lsn, Origin origin, EntryOutcomes outcomes) {
        if (outcomes.withoutEffect().contains(lsn)) {
            return Outcome.NO_EFFECT;
        }
        return outcomes.isKnown(lsn) && origin != Origin.MESSAGES ? Outcome.APPLIED : Outcome.UNKNOWN;
    }

    private static Origin originOf(LogEntry entry) {
        if (entry.record().timer().isPresent()) {
            return Origin.TIMER;
        }
        return NodeCommands.isDelivery(entry.payload()) ? Origin.MESSAGES : Origin.CALL;
    }

    /** Returns the name of a user, a token or a certificate. */
    public Optional<String> caller() {
        return callerText.map(CallerText::withoutClaims);
    }

    /** Returns a user's claims; none for any other caller. */
    public Map<String, List<String>> claims() {
        try {
            return callerText
                    .filter(CallerText::isUser)
                    .map(text -> CallerNames.decode(text).claims())
                    .orElse(Map.of());
        } catch (IllegalArgumentException notAUser) {
            return Map.of(); // A certificate of an earlier release could have a name like a user's.
        }
    }
}
