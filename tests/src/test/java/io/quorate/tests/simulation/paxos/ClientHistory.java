package io.quorate.tests.simulation.paxos;

import io.quorate.tests.history.CheckBudget;
import io.quorate.tests.history.CheckResult;
import io.quorate.tests.history.LinearizabilityChecker;
import io.quorate.tests.history.Operation;
import io.quorate.tests.history.Outcome;
import io.quorate.tests.history.RegisterAction;
import io.quorate.tests.history.Verdict;
import io.quorate.tests.simulation.Simulator;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Makes the clients' requests and records their outcomes. Its clock counts calls, so that no two times are equal. */
final class ClientHistory {
    private static final List<String> KEYS = List.of("a", "b", "c");

    /**
     * @param number the time of the invocation, which also makes a written value unique
     * @param payload empty for a read
     * @param acknowledgedBefore the highest index that any client had seen at the invocation
     */
    record Request(long number, String key, RegisterAction action, Bytes payload, long acknowledgedBefore) {
        @Override
        public String toString() {
            return number + " " + key + " " + action;
        }
    }

    private final Simulator simulator;
    private final List<Operation> operations = new ArrayList<>();
    private final Map<Request, Long> placedWrites = new LinkedHashMap<>();
    private final Map<String, String> lastSeen = new HashMap<>();
    private long clock;
    private long acknowledged = -1;

    ClientHistory(Simulator simulator) {
        this.simulator = simulator;
    }

    Request newRead() {
        return new Request(++clock, simulator.pick(KEYS), new RegisterAction.Read(null), Bytes.EMPTY, acknowledged);
    }

    Request newWrite() {
        String key = simulator.pick(KEYS);
        String value = Long.toString(++clock);
        String expected = simulator.chance(0.3) ? lastSeen.getOrDefault(key, Registers.ABSENT) : Registers.ANY;
        RegisterAction action = expected.equals(Registers.ANY)
                ? new RegisterAction.Write(value)
                : new RegisterAction.CompareAndSet(forChecker(expected), value);
        String padding = (value + "-").repeat(simulator.oneOf(1, 1, 8, 30));
        return new Request(clock, key, action, Registers.command(key, expected, value, padding), acknowledged);
    }

    void placed(Request write, long index) {
        placedWrites.put(write, index);
    }

    /** Acknowledges a write, given the state just after it. */
    void written(Request write, Registers state) {
        placedWrites.remove(write);
        boolean tookEffect = state.get(write.key()).equals(Long.toString(write.number()));
        complete(write, write.action(), tookEffect ? Outcome.OK : Outcome.FAIL, state);
        simulator.count(Milestone.WRITE);
    }

    void read(Request read, Registers state) {
        complete(read, new RegisterAction.Read(forChecker(state.get(read.key()))), Outcome.OK, state);
        simulator.count(Milestone.READ);
    }

    private void complete(Request request, RegisterAction action, Outcome outcome, Registers state) {
        operations.add(new Operation(request.number(), request.key(), action, outcome, request.number(), ++clock));
        lastSeen.put(request.key(), state.get(request.key()));
        acknowledged = Math.max(acknowledged, state.index());
    }

    /** Checks the history. A write without an answer may have taken effect only if some replica delivered it. */
    void check(ActionChecks deliveries) {
        List<Operation> all = new ArrayList<>(operations);
        placedWrites.forEach((write, index) -> {
            if (deliveries.wasDelivered(index, write.payload())) {
                all.add(new Operation(
                        write.number(), write.key(), write.action(), Outcome.INFO, write.number(), Operation.NEVER));
            }
        });
        CheckResult result = new LinearizabilityChecker(CheckBudget.standard()).check(all);
        PaxosRule.LINEARIZABLE.check(result.verdict() == Verdict.LINEARIZABLE, result::describe);
    }

    /** The checker has null for an absent value. */
    private static String forChecker(String value) {
        return value.equals(Registers.ABSENT) ? null : value;
    }
}
