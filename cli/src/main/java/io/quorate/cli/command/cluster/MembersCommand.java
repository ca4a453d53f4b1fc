package io.quorate.cli.command.cluster;

import io.quorate.cli.command.support.OnCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ops.MembersOperations;
import io.quorate.topology.NodeId;
import io.quorate.topology.PeerId;
import io.quorate.wal.membership.Member;
import io.quorate.wal.membership.MemberState;
import io.quorate.wal.membership.MemberStatus;
import io.quorate.wal.membership.MembershipView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Prints one node's view of the membership. */
@Command(
        name = "members",
        description = {
            "Shows which nodes are alive, suspected, dead or have left, and who suspects them.",
            "",
            "This is the view of the first node in --server that answers. Nodes learn it by gossip, so it needs no leader and no"
                    + " majority, and two sides of a partition disagree. Exits with 0 also if members are dead."
        },
        footer = {"  quorate members", "  quorate members --json | jq '.members[] | select(.state != \"ALIVE\")'"})
public final class MembersCommand extends OnCluster implements Runnable {
    @Override
    public void run() {
        MembershipView view = withAdmin(ClusterAdmin::membership);
        printResult(MembersOperations.write(view), text(view));
    }

    static String text(MembershipView view) {
        List<String> lines = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        Map<NodeId, Member> alive = new HashMap<>();
        for (MemberStatus status : view.members()) {
            Member member = status.member();
            String state = member.state().name().toLowerCase(Locale.ROOT);
            lines.add(String.format(
                            Locale.ROOT, "%-28s %-22s %-8s %s", member.id(), member.address(), state, accusers(status))
                    .stripTrailing());
            Member namesake =
                    member.state() == MemberState.ALIVE ? alive.put(member.id().node(), member) : null;
            if (namesake != null && !namesake.address().equals(member.address())) {
                notes.add("two nodes are named " + member.id().node() + ", at " + namesake.address() + " and at "
                        + member.address() + "; stop one of them");
            }
        }
        lines.add("as seen by " + view.self().node() + "; coordinator (unfenced): "
                + view.coordinator().map(id -> id.node().value()).orElse("none"));
        if (view.localHealth() > 0) {
            notes.add(view.self().node() + " may be slow or cut off itself: its local health score is "
                    + view.localHealth() + " (0 is healthy, 8 the worst)");
        }
        view.duplicateOf()
                .ifPresent(address -> notes.add("another process is " + view.self() + ", at " + address
                        + "; is this node's data directory a copy?"));
        if (!view.unanswered().isEmpty()) {
            notes.add("never heard from " + String.join(", ", view.unanswered())
                    + ": down, unreachable, or a build without the gossip module");
        }
        lines.addAll(notes);
        return String.join(System.lineSeparator(), lines);
    }

    private static String accusers(MemberStatus status) {
        if (!status.suspectedBy().isEmpty()) {
            return "suspected by " + names(status.suspectedBy());
        }
        return status.refuted().isEmpty() ? "" : "refuted a suspicion by " + names(status.refuted());
    }

    private static String names(List<PeerId> peers) {
        return peers.stream().map(peer -> peer.node().value()).collect(Collectors.joining(", "));
    }
}
