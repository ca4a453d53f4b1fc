package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.PaxosSettings;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.paxos.BusyNode.Processor;
import io.quorate.tests.simulation.paxos.BusyNode.Work;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One seed: all nodes lose power, and restart on slow processors of different speeds. After the overload has ended, a leader starves, and another fails. */
public final class OverloadedRestart implements Consumer<Simulator> {
    /** What every run must keep. */
    enum Rule {
        /** All groups get a leader and become idle. */
        RECOVERS,
        /** The restart takes at most 1.3 elections for each group. */
        FEW_ELECTIONS,
        /** The restart takes at most twice as many messages as on fast processors. */
        FEW_MESSAGES,
        /** A leader that fails on a node with spare CPU is replaced within the election timeout and the pace. */
        FAST_FAILOVER,
        /** Followers with spare CPU replace a leader that is starved, or that freezes after it was, within 7 s of its first report. */
        STARVED_REPLACED
    }

    private static final int GROUPS = 40;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final PaxosSettings SETTINGS = PaxosSettings.of(TIMEOUT_MILLIS);

    @Override
    public void accept(Simulator simulator) {
        List<BusyNode> nodes = create(simulator, simulator.oneOf(3, 3, 5));
        restart(simulator, nodes);
        long usualMessages = restart(simulator, nodes);

        int eventMillis = simulator.oneOf(10, 40, 100);
        for (BusyNode node : nodes) {
            node.setProcessor(new Processor(
                    simulator.between(eventMillis / 4, 2 * eventMillis),
                    simulator.oneOf(0, eventMillis, 10 * eventMillis),
                    simulator.oneOf(1, 4, 8)));
        }
        long before = simulator.countOf(Work.ELECTION);
        long messages = restart(simulator, nodes);
        long elections = simulator.countOf(Work.ELECTION) - before;
        RuleViolation.check(
                elections <= 1.3 * GROUPS, Rule.FEW_ELECTIONS, () -> elections + " elections in " + GROUPS + " groups");
        RuleViolation.check(
                messages <= 2 * usualMessages,
                Rule.FEW_MESSAGES,
                () -> messages + " messages, where fast nodes need " + usualMessages);

        nodes.forEach(node -> node.setProcessor(Processor.FAST));
        simulator.runFor(4 * 60_000);
        starveLeader(simulator, nodes);
        failOver(simulator, nodes);
    }

    private static void starveLeader(Simulator simulator, List<BusyNode> nodes) {
        BusyNode starved =
                nodes.stream().filter(node -> node.leads(0)).findFirst().orElseThrow();
        boolean freezes = simulator.chance(0.5);
        starved.setProcessor(new Processor(0, 0, freezes ? simulator.between(2, 30) : simulator.between(6, 30)));
        simulator.runFor(TIMEOUT_MILLIS);
        if (freezes) {
            starved.process.pause();
        }
        List<BusyNode> others = nodes.stream().filter(node -> node != starved).toList();
        RuleViolation.check(
                await(simulator, 6_000, () -> leadAll(others)),
                Rule.STARVED_REPLACED,
                () -> "some groups have not replaced " + starved.id + ", which is " + (freezes ? "frozen" : "starved"));
        starved.setProcessor(Processor.FAST);
        starved.process.resume();
        simulator.runFor(60_000);
    }

    private static List<BusyNode> create(Simulator simulator, int voters) {
        List<Peer> peers = IntStream.range(0, voters)
                .mapToObj(host -> PaxosNode.peer(PaxosNode.idOf(host), Role.VOTER))
                .toList();
        List<BusyNode> nodes = new ArrayList<>();
        for (Peer peer : peers) {
            BusyNode node = new BusyNode(simulator, peer.id(), SETTINGS, nodes);
            IntStream.range(0, GROUPS).forEach(group -> node.addGroup(AcceptorState.bootstrap(peers)));
            nodes.add(node);
        }
        return nodes;
    }

    /** Returns the number of messages until all groups have a leader and are idle. */
    private static long restart(Simulator simulator, List<BusyNode> nodes) {
        long before = simulator.countOf(Work.MESSAGE);
        nodes.forEach(BusyNode::losePower);
        simulator.runFor(TIMEOUT_MILLIS);
        nodes.forEach(node -> simulator.after(simulator.between(0, 2 * TIMEOUT_MILLIS), node::start));
        RuleViolation.check(
                await(
                        simulator,
                        10 * 60_000,
                        () -> leadAll(nodes) && nodes.stream().allMatch(BusyNode::isIdle)),
                Rule.RECOVERS,
                () -> "the groups are not idle after " + simulator.countOf(Work.ELECTION) + " elections");
        return simulator.countOf(Work.MESSAGE) - before;
    }

    private static void failOver(Simulator simulator, List<BusyNode> nodes) {
        BusyNode failed =
                nodes.stream().filter(node -> node.leads(0)).findFirst().orElseThrow();
        List<Consumer<BusyNode>> faults = List.of(BusyNode::losePower, BusyNode::cutOff, node -> node.process.pause());
        simulator.pick(faults).accept(failed);
        List<BusyNode> others = nodes.stream().filter(node -> node != failed).toList();
        RuleViolation.check(
                await(simulator, SETTINGS.electionTimeoutMillis() + SETTINGS.paceMillis(), () -> leadAll(others)),
                Rule.FAST_FAILOVER,
                () -> "some groups have not replaced " + failed.id);
    }

    private static boolean leadAll(List<BusyNode> nodes) {
        return IntStream.range(0, GROUPS).allMatch(group -> nodes.stream().anyMatch(node -> node.leads(group)));
    }

    private static boolean await(Simulator simulator, long limitMillis, BooleanSupplier condition) {
        long end = simulator.now() + limitMillis;
        while (!condition.getAsBoolean() && simulator.now() < end) {
            simulator.runFor(SETTINGS.tickMillis());
        }
        return condition.getAsBoolean();
    }
}
