package io.quorate.cli.http;

import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import java.util.List;

/** Calls each route of a consumer, on a shard {@code bank} that has one pending event. */
record OutboxRouteChecks(ApiCaller api) {
    record Name(String name) {}

    sealed interface Call<R> extends Request<R> {}

    record Add(String name) implements Call<Name> {}

    private static final Table<Name, Name> NAMES = Table.of("names", Name.class, Name.class);
    private static final Schema CAPTURING = Schema.builder("capturing", Call.class)
            .table(NAMES)
            .outbox(NAMES.changes("changes"))
            .command(Add.class, (it, state) -> state.put(NAMES, new Name(it.name())))
            .build();

    /** Returns an application that the nodes must have. */
    static TableApplication capturing() {
        return new TableApplication(CAPTURING);
    }

    void run() {
        String receipt = api.post("shards/bank/outboxes/deposits/receive", "")
                .expect(200)
                .at("/events/0/receipt");
        for (String action : List.of("extend", "release", "fail", "acknowledge")) {
            api.post("shards/bank/outboxes/deposits/" + action, "{'receipts':['" + receipt + "']}")
                    .expect(204);
        }
        api.post("shards/bank/outboxes/deposits/resend-rows", "").expect(400, "does not capture");
        api.post("shards", "{'name':'names','application':'capturing','nodes':['n1','n2','n3']}")
                .expect(201);
        api.post("shards/names/outboxes/changes/resend-rows", "").expect(204);
        api.delete("shards/names?confirm=true").expect(204);
    }
}
