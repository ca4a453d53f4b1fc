package io.quorate.failover.operations.rejoin;

import io.quorate.statemachine.cluster.metadata.DeclaredVoters;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What a rejoin needs to know once the former primary is gone. It never changes. Pure.
 *
 * @param former the former primary, with its last members
 * @param voters how many it should have had, including a witness
 * @param vacancies the places that an unfinished repair or replacement kept
 * @param advice the settings that the operator must make again, because a standby cannot have them
 * @param keptCopy the id of a copy of the whole shard that was set aside besides the file, so that no successor need hold anything
 */
public record RejoinPlan(
        ShardDescriptor former,
        int voters,
        List<Vacancy> vacancies,
        RejoinReport saved,
        List<String> advice,
        Optional<String> keptCopy) {
    public RejoinPlan {
        vacancies = List.copyOf(vacancies);
        advice = List.copyOf(advice);
    }

    RejoinPlan keeping(String copy) {
        return new RejoinPlan(former, voters, vacancies, saved, advice, Optional.of(copy));
    }

    /** Returns the name of the former primary, which the standby takes. */
    public ShardId shard() {
        return former.shard();
    }

    List<NodeId> nodes(Role role) {
        return former.peers().stream()
                .filter(peer -> peer.role() == role)
                .map(peer -> peer.id().node())
                .toList();
    }

    /** Returns the places of voters that a standby with these members has to keep. */
    List<Vacancy> unfilled(Collection<Peer> members) {
        if (DeclaredVoters.among(members) >= voters) {
            return List.of();
        }
        List<Vacancy> places = new ArrayList<>(vacancies);
        for (Peer peer : former.voters()) {
            NodeId node = peer.id().node();
            if (vacancies.stream().noneMatch(vacancy -> vacancy.left().equals(node))) {
                places.add(new Vacancy(node, node, peer.role()));
            }
        }
        places.removeIf(place -> members.stream()
                .anyMatch(member -> member.role().votes() && member.id().node().equals(place.successor())));
        return places;
    }
}
