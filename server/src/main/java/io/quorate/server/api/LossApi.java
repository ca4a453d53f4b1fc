package io.quorate.server.api;

import io.quorate.server.http.HttpCall;
import io.quorate.server.http.HttpReply;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.topology.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The routes of possible losses. */
final class LossApi {
    record LossView(String id, String shard, String node, String file, String message, String time) {
        static LossView of(PossibleLoss loss) {
            return new LossView(
                    loss.id(),
                    loss.shard().value(),
                    loss.node().map(NodeId::value).orElse(null),
                    loss.file().orElse(null),
                    loss.message(),
                    Instant.ofEpochMilli(loss.timeMillis()).toString());
        }
    }

    private LossApi() {}

    static HttpReply list(ClusterGateway cluster, HttpCall call) {
        List<PossibleLoss> losses = cluster.read(call, admin -> admin.typed().possibleLosses());
        return ApiJson.ok(Map.of("losses", losses.stream().map(LossView::of).toList()));
    }

    static HttpReply acknowledge(ClusterGateway cluster, HttpCall call) {
        String id = call.text("loss").orElseThrow();
        ApiInput.requireConfirmed(ApiInput.isConfirmed(call), "the cluster will no longer report this possible loss");
        return ApiJson.ok(
                LossView.of(cluster.change(call, admin -> admin.typed().acknowledgeLoss(id))));
    }
}
