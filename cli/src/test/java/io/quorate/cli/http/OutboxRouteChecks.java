package io.quorate.cli.http;

import java.util.List;

/** Calls each route of a consumer, on a shard {@code bank} that has one pending event. */
record OutboxRouteChecks(ApiCaller api) {
    void run() {
        String receipt = api.post("shards/bank/outboxes/deposits/receive", "")
                .expect(200)
                .at("/events/0/receipt");
        for (String action : List.of("extend", "release", "fail", "acknowledge")) {
            api.post("shards/bank/outboxes/deposits/" + action, "{'receipts':['" + receipt + "']}")
                    .expect(204);
        }
        api.post("shards/bank/outboxes/deposits/resend-rows", "").expect(400, "does not capture");
    }
}
