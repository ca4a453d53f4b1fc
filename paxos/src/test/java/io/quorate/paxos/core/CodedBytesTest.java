package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.wire.Packet;
import io.quorate.paxos.wire.PacketCodec;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Counts the bytes that five replicas send and log for values of 1 MiB, with three data shares and with full copies. */
class CodedBytesTest {
    private static final String VALUE = "x".repeat(1 << 20);
    private static final PaxosSettings FULL_COPIES = PaxosSettings.of(ScriptedGroup.TIMEOUT);

    /** The commit path is the accepts, their answers, and each replica's first vote for a slot. */
    private static final class Traffic {
        private double sentToCommit;
        private double sent;
        private double loggedToCommit;
        private double logged;

        Traffic(PaxosSettings settings) {
            ScriptedGroup group = ScriptedGroup.led(5, settings);
            group.forgetActions();
            group.commit(VALUE, VALUE, VALUE, VALUE);
            group.runOut();
            assertThat(group.nodes).allMatch(node -> node.values.equals(List.of(VALUE, VALUE, VALUE, VALUE)));
            group.nodes.forEach(this::add);
        }

        private void add(ScriptedNode node) {
            for (Action.Send send : node.emitted(Action.Send.class)) {
                List<Packet.Item> items = List.of(new Packet.Item(new UUID(0, 0), send.message()));
                int bytes = PacketCodec.encode(new Packet(node.id(), "a:1", send.to(), "b:1", Optional.empty(), items))
                        .length();
                sent += bytes;
                if (send.message() instanceof Message.Accept || send.message() instanceof Message.Accepted) {
                    sentToCommit += bytes;
                }
            }
            Set<Long> slots = new HashSet<>();
            for (Action.Persist persist : node.emitted(Action.Persist.class)) {
                if (persist.record() instanceof Vote vote) {
                    logged += vote.entry().weight();
                    loggedToCommit += slots.add(vote.slot()) ? vote.entry().weight() : 0;
                }
            }
        }
    }

    @Test
    void sharesCutTheCommitPathToAThirdButNotTheTotal() {
        Traffic full = new Traffic(FULL_COPIES);
        Traffic coded = new Traffic(FULL_COPIES.withCoding(3, FULL_COPIES.codingThresholdBytes()));

        assertThat(coded.sentToCommit / full.sentToCommit).isBetween(0.33, 0.34);
        assertThat(coded.loggedToCommit / full.loggedToCommit).isBetween(0.33, 0.34);
        assertThat(coded.sent / full.sent).isBetween(0.99, 1.01);
        assertThat(coded.logged / full.logged).isBetween(1.33, 1.34);
    }
}
