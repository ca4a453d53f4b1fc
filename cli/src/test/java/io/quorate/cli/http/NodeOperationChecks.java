package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;

/** The routes that replace, drain and repair, on the cluster of {@link HttpApiTest}. They move no replica. */
final class NodeOperationChecks {
    private NodeOperationChecks() {}

    static void run(ApiCaller api, String address) {
        api.post("nodes/n77/drain", "").expect(404, "UNKNOWN_NODE");
        api.post("nodes/n1/replace", "{'confirm':true}").expect(400, "address");
        api.post("nodes/n1/replace", "{'address':'" + address + "'}").expect(400, "NOT_CONFIRMED");
        api.post("nodes/n77/replace", "{'address':'" + address + "','confirm':true}")
                .expect(404, "UNKNOWN_NODE");
        api.post("repair", "{'shard':'absent'}").expect(404, "UNKNOWN_SHARD");

        String repair =
                api.post("repair", "{'shard':'meta','node':'n1'}").expect(202).at("/id");
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(api.get("operations/" + repair)
                                .expect(200, "nothing needs a repair")
                                .at("/result/report/complete"))
                        .isEqualTo("true"));
    }
}
