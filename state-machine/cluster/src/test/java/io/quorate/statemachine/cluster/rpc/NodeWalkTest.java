package io.quorate.statemachine.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.core.KnownAddresses;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.status.NodeStatus;
import io.quorate.statemachine.service.AdminException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class NodeWalkTest {
    private static final String PEER = "n.00000000deadbeef";
    private final Map<String, CompletableFuture<NodeStatus>> answers = new TreeMap<>();
    private final List<String> asked = new ArrayList<>();
    private final KnownAddresses named = new KnownAddresses();
    private final NodeWalk walk = new NodeWalk(named, address -> {
        asked.add(address);
        return answers.get(address);
    });

    private void answers(String address, String... neighbours) {
        ObjectNode status = DescriptorJson.object();
        ObjectNode shard = status.putArray("shards")
                .addObject()
                .put("shard", "s")
                .put("generation", 1)
                .put("self", PEER);
        for (String neighbour : neighbours) {
            shard.withArray("/peers")
                    .addObject()
                    .put("id", PEER)
                    .put("role", "VOTER")
                    .put("address", neighbour);
        }
        answersWith(address, status);
    }

    private void answersWith(String address, ObjectNode status) {
        status.put("node", "n").put("peer", PEER).put("address", address);
        answers.put(address, CompletableFuture.completedFuture(AdminJson.read(status, NodeStatus.class)));
    }

    private void isDown(String address) {
        answers.put(address, CompletableFuture.failedFuture(new AdminException("UNREACHABLE", address + " is down")));
    }

    private Optional<String> find(List<String> from, String wanted) {
        return walk.find(from, (address, status) -> address.equals(wanted) ? Optional.of(address) : Optional.empty());
    }

    @Test
    void aNodeIsFoundByThoseThatOthersName() {
        answers("a:1", "b:1");
        answers("b:1", "a:1", "c:1");
        answers("c:1");
        assertThat(find(List.of("a:1"), "c:1")).hasValue("c:1");
        assertThat(asked).containsExactly("a:1", "b:1", "c:1");
    }

    @Test
    void whoIsAskedForOneShardNamesOthersWhereToLook() {
        ObjectNode status = DescriptorJson.object();
        status.putArray("others").add("a:1").add("b:1");
        answersWith("a:1", status);
        answers("b:1");
        assertThat(find(List.of("a:1"), "b:1")).hasValue("b:1");
    }

    @Test
    void aSeedThatIsDownDoesNotKeepOthersFromAnswering() {
        isDown("a:1");
        answers("b:1", "c:1");
        answers("c:1");
        assertThat(find(List.of("a:1", "b:1"), "c:1")).hasValue("c:1");
        assertThat(walk.silent().get("a:1")).hasMessage("a:1 is down");
    }

    @Test
    void aSeedThatNeverAnswersDoesNotHoldUpWhatOthersKnow() {
        answers.put("a:1", new CompletableFuture<>());
        answers("b:1", "c:1");
        answers("c:1");
        assertThat(find(List.of("a:1", "b:1"), "c:1")).hasValue("c:1");
    }

    @Test
    void nobodyIsAskedTwiceAndTheWalkEnds() {
        answers("a:1", "b:1", "a:1");
        answers("b:1", "a:1", "b:1");
        assertThat(find(List.of("a:1", "b:1"), "z:1")).isEmpty();
        assertThat(asked).containsExactly("a:1", "b:1");
        assertThat(walk.statuses()).containsOnlyKeys("a:1", "b:1");
    }

    @Test
    void aSecondQuestionGoesOnFromWhatIsKnown() {
        answers("a:1");
        answers("b:1");
        assertThat(find(List.of("a:1"), "z:1")).isEmpty();
        assertThat(find(List.of("b:1"), "a:1")).as("known").hasValue("a:1");
        assertThat(find(List.of("b:1"), "b:1")).hasValue("b:1");
        assertThat(asked).containsExactly("a:1", "b:1");
    }

    @Test
    void nodesThatEarlierWalksHeardOfAreAskedIfNoOtherAnswers() {
        named.add("b:1");
        isDown("a:1");
        answers("b:1", "c:1");
        answers("c:1");
        assertThat(find(List.of("a:1"), "c:1")).hasValue("c:1");
        assertThat(named.newestFirst()).containsExactly("c:1", "b:1");
    }
}
