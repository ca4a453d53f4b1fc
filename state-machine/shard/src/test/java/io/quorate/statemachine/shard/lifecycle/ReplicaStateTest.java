package io.quorate.statemachine.shard.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.shard.lifecycle.ReplicaState.Event;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Mark;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Run;
import io.quorate.statemachine.shard.lifecycle.ReplicaState.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Visits every state that any sequence of events reaches, beside a history that is kept from the events alone. */
class ReplicaStateTest {

    private enum Fact {
        HAS_DATA,
        /** An opening or a rebuild is under way, or the group is open. */
        IN_USE,
        WORK_UNDER_WAY,
        WAS_OPENED,
        PASSED_GATE,
        SET_ASIDE,
        FOUND_BROKEN,
        CLOSED_SINCE_RELEASE,
        CLOSED_SINCE_COPY
    }

    private record Visit(ReplicaState state, Set<Fact> history) {
        boolean knows(Fact fact) {
            return history.contains(fact);
        }

        Visit after(Event event) {
            Set<Fact> next = EnumSet.copyOf(history);
            switch (event) {
                case CREATE -> next.add(Fact.HAS_DATA);
                case ADOPT -> next.addAll(Set.of(Fact.HAS_DATA, Fact.FOUND_BROKEN));
                case OPEN -> {
                    next.addAll(Set.of(Fact.IN_USE, Fact.WORK_UNDER_WAY));
                    next.removeAll(Set.of(Fact.CLOSED_SINCE_RELEASE, Fact.CLOSED_SINCE_COPY));
                }
                case OPENED -> {
                    next.add(Fact.WAS_OPENED);
                    next.remove(Fact.WORK_UNDER_WAY);
                }
                case FAILED, CLOSED -> next.removeAll(Set.of(Fact.IN_USE, Fact.WORK_UNDER_WAY, Fact.WAS_OPENED));
                case QUARANTINE -> next.add(Fact.FOUND_BROKEN);
                case REBUILD -> next.addAll(Set.of(Fact.IN_USE, Fact.WORK_UNDER_WAY));
                case REBUILT ->
                    next.removeAll(Set.of(Fact.IN_USE, Fact.WORK_UNDER_WAY, Fact.FOUND_BROKEN, Fact.CLOSED_SINCE_COPY));
                case COPIED -> next.add(Fact.CLOSED_SINCE_COPY);
                case RELEASE -> next.add(Fact.CLOSED_SINCE_RELEASE);
                case LEAVE -> next.add(Fact.SET_ASIDE);
                case REMOVE -> next.add(Fact.PASSED_GATE);
                case DELETED -> next.clear();
                default -> {}
            }
            return new Visit(state.after(event, "detail"), next);
        }
    }

    /** The shortest sequence that leads to each visit. */
    private final Map<Visit, String> paths = new HashMap<>();

    private final Map<Visit, List<Visit>> predecessors = new HashMap<>();

    private void explore() {
        Deque<Visit> queue = new ArrayDeque<>();
        for (Stage stage : Stage.values()) {
            Set<Fact> history = switch (stage) {
                case CREATING, OPEN -> EnumSet.of(Fact.HAS_DATA);
                case REMOVING -> EnumSet.of(Fact.HAS_DATA, Fact.PASSED_GATE);
                case ABSENT, PRELOADING, REMOVED -> EnumSet.noneOf(Fact.class);
            };
            queue.add(new Visit(ReplicaState.stored(stage), history));
            paths.put(queue.getLast(), "a start in " + stage + ":");
        }
        while (!queue.isEmpty()) {
            Visit from = queue.poll();
            checkState(from);
            for (Event event : Event.values()) {
                if (from.state().allows(event)) {
                    checkEvent(from, event);
                    Visit to = from.after(event);
                    predecessors.computeIfAbsent(to, first -> new ArrayList<>()).add(from);
                    if (!paths.containsKey(to)) {
                        paths.put(to, paths.get(from) + " " + event);
                        queue.add(to);
                    }
                }
            }
        }
    }

    private void checkState(Visit visit) {
        ReplicaState state = visit.state();
        boolean serves = state.run() == Run.SERVING || state.run() == Run.IDLE;
        require(!serves || visit.knows(Fact.WAS_OPENED), visit, "it serves without having been opened");
        require(
                !state.has(Mark.RELEASING) || visit.knows(Fact.CLOSED_SINCE_RELEASE),
                visit,
                "a proof outlives an opening");
        require(
                !state.has(Mark.COPIED) || visit.knows(Fact.CLOSED_SINCE_COPY),
                visit,
                "an outdated copy stands for it");
        require(visit.knows(Fact.HAS_DATA) || state.marks().isEmpty(), visit, "a replica without data has a mark");
    }

    private void checkEvent(Visit from, Event event) {
        Set<Fact> forbidden = switch (event) {
            case OPEN -> Set.of(Fact.IN_USE, Fact.PASSED_GATE, Fact.SET_ASIDE, Fact.FOUND_BROKEN);
            case REBUILD -> Set.of(Fact.IN_USE, Fact.PASSED_GATE, Fact.SET_ASIDE);
            case RELEASE -> Set.of(Fact.IN_USE, Fact.SET_ASIDE, Fact.FOUND_BROKEN);
            case REMOVE, DELETE, DELETED, COPIED -> Set.of(Fact.IN_USE);
            case CLOSED, LEAVE -> Set.of(Fact.WORK_UNDER_WAY);
            case CREATE, CREATED -> Set.of(Fact.PASSED_GATE);
            case PRELOAD, ADOPT, TOMBSTONE, FORGET -> Set.of(Fact.HAS_DATA);
            default -> Set.of();
        };
        Set<Fact> needed = switch (event) {
            case OPEN -> Set.of(Fact.HAS_DATA);
            case REBUILD -> Set.of(Fact.FOUND_BROKEN);
            case DELETE, DELETED -> Set.of(Fact.PASSED_GATE);
            default -> Set.of();
        };
        forbidden.forEach(fact -> require(!from.knows(fact), from, event + " is allowed despite " + fact));
        needed.forEach(fact -> require(from.knows(fact), from, event + " is allowed without " + fact));
    }

    private void require(boolean holds, Visit visit, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise + ", after " + paths.get(visit));
        }
    }

    private void requireWayTo(Predicate<ReplicaState> goal, String name) {
        Map<Visit, String> stuck = new HashMap<>(paths);
        Deque<Visit> queue = new ArrayDeque<>();
        paths.keySet().stream().filter(visit -> goal.test(visit.state())).forEach(queue::add);
        while (!queue.isEmpty()) {
            Visit visit = queue.poll();
            if (stuck.remove(visit) != null) {
                queue.addAll(predecessors.getOrDefault(visit, List.of()));
            }
        }
        assertThat(stuck.values()).as("sequences with no way to %s", name).isEmpty();
    }

    @Test
    void noSequenceOfEventsBreaksAnInvariantOrLeadsToADeadEnd() {
        explore();

        requireWayTo(state -> state.stage() == Stage.REMOVED, "a removal");
        requireWayTo(state -> state.run() == Run.SERVING && state.marks().isEmpty(), "a healthy replica");
        assertThat(Event.values())
                .allMatch(event ->
                        paths.keySet().stream().anyMatch(visit -> visit.state().allows(event)));
    }

    @Test
    void aScrubClearsOnlyWhatItHasReadAndAReopeningClearsAllFindings() {
        ReplicaState damaged = serving().after(Event.FOUND_IN_STORE, "first").after(Event.FOUND_IN_STORE, "second");
        ReplicaState both = damaged.after(Event.FOUND_IN_CHECKPOINT, "checkpoint");

        assertThat(both.damage()).contains("checkpoint");
        assertThat(both.reasonToKeep()).isEmpty();
        assertThat(both.after(Event.FOUND_INTACT, "").damage()).contains("first");
        assertThat(both.after(Event.REOPENED, "")).isEqualTo(serving());
    }

    @Test
    void aDamagedLogDoesNotWithholdTheCheckpoint() {
        assertThat(serving().after(Event.FOUND_DAMAGE, "log").hasDamagedCheckpoints())
                .isFalse();
        assertThat(serving().after(Event.FOUND_IN_CHECKPOINT, "file").hasDamagedCheckpoints())
                .isTrue();
    }

    @Test
    void aReplicaThatCannotBeSetAsideReportsWhyItWasLeaving() {
        ReplicaState leaving = serving().after(Event.LEAVE, "it is stale");

        assertThat(leaving.damage()).isEmpty();
        assertThat(leaving.after(Event.LEAVE_FAILED, "").damage()).contains("it is stale");
    }

    @Test
    void anEventThatIsNotAllowedNamesTheState() {
        assertThatThrownBy(() -> serving().after(Event.REMOVE, ""))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("REMOVE", "SERVING");
    }

    private static ReplicaState serving() {
        return ReplicaState.stored(Stage.OPEN).after(Event.OPEN, "").after(Event.OPENED, "");
    }
}
