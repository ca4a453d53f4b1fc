package io.quorate.tests.simulation.swim;

import io.quorate.gossip.swim.Rumor;
import io.quorate.gossip.swim.SwimMessage;
import io.quorate.gossip.swim.SwimOutput;
import io.quorate.gossip.swim.SwimSettings;
import io.quorate.tests.simulation.Simulator;
import io.quorate.tests.simulation.VirtualNetwork;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Members on a virtual network. Host i has the address {@code host:i+1}. */
final class SwimCluster {
    private static final String PREFIX = "host:";

    final Simulator simulator;
    final SwimSettings settings;
    final VirtualNetwork network;
    /** The latest process of each host, or null. */
    final SwimHost[] hosts;

    BiConsumer<SwimHost, MemberStatus> observer = (host, status) -> {};
    BiConsumer<SwimHost, SwimOutput.Send> wiretap = (host, send) -> {};
    long messages;

    SwimCluster(Simulator simulator, int hosts, SwimSettings settings) {
        this.simulator = simulator;
        this.settings = settings;
        this.network = new VirtualNetwork(simulator, hosts);
        this.hosts = new SwimHost[hosts];
    }

    /** Returns members that know each other already, and some spare hosts. */
    static SwimCluster formed(Simulator simulator, int members, int spare, SwimSettings settings) {
        SwimCluster cluster = new SwimCluster(simulator, members + spare, settings);
        List<Rumor> table = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            SwimHost host = cluster.start(i, peer(i, 1));
            table.add(Rumor.of(new Member(host.id, host.address, 0, MemberState.ALIVE)));
        }
        for (int i = 0; i < members; i++) {
            Member neighbour = table.get((i + 1) % members).member();
            SwimMessage reply = new SwimMessage(
                    SwimMessage.Kind.EXCHANGE_REPLY, neighbour, Optional.empty(), 0, Optional.empty(), table);
            cluster.hosts[i].step(core -> core.receive(reply));
        }
        return cluster;
    }

    static PeerId peer(int name, long disk) {
        return new PeerId(new NodeId(String.format(Locale.ROOT, "n%04d", name)), new Incarnation(disk));
    }

    static String address(int host) {
        return PREFIX + (host + 1);
    }

    SwimHost start(int index, PeerId id, int... seeds) {
        return start(index, id, address(index), seeds);
    }

    SwimHost start(int index, PeerId id, String advertised, int... seeds) {
        simulator.trace(() -> "start " + id + " on host " + index);
        hosts[index] = new SwimHost(this, index, id, advertised);
        hosts[index].core.setSeeds(
                Arrays.stream(seeds).mapToObj(SwimCluster::address).toList());
        return hosts[index];
    }

    void send(SwimHost from, SwimOutput.Send send) {
        messages++;
        wiretap.accept(from, send);
        int to = Integer.parseInt(send.address().substring(PREFIX.length())) - 1;
        network.send(from.index, to, () -> {
            if (hosts[to] != null) {
                hosts[to].arrive(send);
            }
        });
    }

    List<SwimHost> running() {
        return Arrays.stream(hosts)
                .filter(host -> host != null && host.process.isUp())
                .toList();
    }

    /** Returns true if the live members that each one sees are exactly the running ones, alive and at their addresses. */
    boolean agrees() {
        Set<List<Object>> truth = running().stream()
                .map(host -> List.<Object>of(host.id, host.address, MemberState.ALIVE))
                .collect(Collectors.toSet());
        return running().stream()
                .allMatch(host -> truth.equals(host.core.view().members().stream()
                        .map(MemberStatus::member)
                        .filter(Member::isLive)
                        .map(member -> List.<Object>of(member.id(), member.address(), member.state()))
                        .collect(Collectors.toSet())));
    }

    /** Runs until a condition holds, and tests it once a period. Returns false if the time ran out. */
    boolean within(int periods, BooleanSupplier condition) {
        for (int i = 0; i < periods && !condition.getAsBoolean(); i++) {
            run(1);
        }
        return condition.getAsBoolean();
    }

    void run(int periods) {
        simulator.runFor(periods * settings.period().toMillis());
    }
}
