package io.quorate.failover.operations.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DeclaredVoters.Vacancy;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RejoinPlanTest {
    private static final Peer A = peer("a", Role.VOTER);
    private static final Peer B = peer("b", Role.VOTER);
    private static final Peer OBSERVER = peer("o", Role.OBSERVER);
    private static final Peer WITNESS = peer("w", Role.WITNESS);

    private static final String PLAN = """
            {"former":{"cluster":"00000000-0000-0001-0000-000000000002","shard":"s","generation":1,"application":"kv","applyVersion":1,\
            "standby":false,"peers":[{"id":"a.0000000000000001","address":"a:7001","role":"VOTER"},\
            {"id":"o.0000000000000001","address":"o:7001","role":"OBSERVER"}]},"voters":3,\
            "vacancies":[{"left":"c","successor":"o","role":"VOTER"}],\
            "saved":{"file":"/f","fork":0,"exact":true,"wholeState":false,"lines":1},"advice":[]}""";
    private static final String CONFIRMED = """
            {"group":"00000000-0000-0003-0000-000000000004","lsn":9,"history":"aA=="}""";
    private static final String SET_ASIDE = """
            {"fork":7,"exact":false,"wholeState":true,"lines":0,"setAside":"s-a-5f3a9c01"}""";

    private static Peer peer(String node, Role role) {
        return new Peer(new PeerId(new NodeId(node), new Incarnation(1)), node + ":7001", role);
    }

    private static Vacancy place(String left, String successor, Role role) {
        return new Vacancy(new NodeId(left), new NodeId(successor), role);
    }

    private static RejoinPlan plan(List<Peer> members, Vacancy... vacancies) {
        ClusterId cluster = ClusterId.parse(new UUID(1, 2).toString());
        ShardDescriptor former = new ShardDescriptor(cluster, new ShardId("s"), Generation.FIRST, "kv", members);
        return new RejoinPlan(
                former,
                3,
                List.of(vacancies),
                new RejoinReport(Optional.of("/f"), 0, true, false, 1, Optional.empty()),
                List.of(),
                Optional.empty());
    }

    @Test
    void theWitnessAndAMissingVoterKeepTheirPlacesButAnObserverDoesNot() {
        RejoinPlan plan = plan(List.of(A, B, OBSERVER, WITNESS));
        assertThat(plan.unfilled(List.of(A)))
                .containsExactly(place("b", "b", Role.VOTER), place("w", "w", Role.WITNESS));
        assertThat(plan.unfilled(List.of(A, B, WITNESS))).isEmpty();
    }

    @Test
    void thePlanAndTheArgumentsAreStoredAsPinned() throws IOException {
        RejoinPlan plan = plan(List.of(A, OBSERVER), place("c", "o", Role.VOTER));
        FencedLog log = new FencedLog(new UUID(3, 4), 9, Optional.of(Bytes.utf8("h")));
        RejoinRequest request = new RejoinRequest(plan.shard(), Optional.of(plan), Optional.of(log));

        assertPinned(plan, PLAN);
        assertPinned(request, "{\"shard\":\"s\",\"plan\":" + PLAN + ",\"confirmed\":" + CONFIRMED + "}");
        assertPinned(new RejoinReport(Optional.empty(), 7, false, true, 0, Optional.of("s-a-5f3a9c01")), SET_ASIDE);
        assertPinned(new StandbyRejoin.Removing(true), "{\"sent\":true}");
    }

    private static void assertPinned(Record value, String json) throws IOException {
        assertThat(AdminJson.asReceived(value)).hasToString(json);
        assertThat(AdminJson.read(Json.MAPPER.readTree(json), value.getClass())).isEqualTo(value);
    }

    @Test
    void aPreviewOutlastsControlEntriesButNoNewTimelineOrGeneration() {
        UUID group = new UUID(3, 4);
        Optional<Bytes> history = Optional.of(Bytes.utf8("h"));

        assertThat(new FencedLog(group, 9, history).version())
                .isEqualTo(new FencedLog(group, 10, history).version())
                .isNotEqualTo(new FencedLog(group, 9, Optional.of(Bytes.utf8("i"))).version())
                .isNotEqualTo(new FencedLog(new UUID(3, 5), 9, history).version());
        assertThat(new FencedLog(group, 9, Optional.empty()).version())
                .isNotEqualTo(new FencedLog(group, 10, Optional.empty()).version());
    }

    @Test
    void anUnfinishedReplacementKeepsItsSuccessor() {
        Vacancy replacement = place("c", "o", Role.VOTER);
        List<Peer> members = List.of(A, B, OBSERVER);
        assertThat(plan(members, replacement).unfilled(members)).containsExactly(replacement);
    }
}
