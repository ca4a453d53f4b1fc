package fixture;

import static fixture.LevelFourteenData.A;
import static fixture.LevelFourteenData.API;
import static fixture.LevelFourteenData.command;
import static fixture.LevelFourteenData.succeed;
import static fixture.LevelFourteenData.trace;
import static fixture.LevelFourteenData.traced;
import static fixture.WriteData.run;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The part of {@link LevelFourteenData} with the outboxes of one shard, which has got every command of a consumer and of an operator.
 *
 * <ul>
 *   <li>The outbox jobs is full. Each of its keys is named after what has happened to its event, and each event is traced.
 *   <li>The outbox bulk is partly filled by the bytes of a pending and a set-aside event.
 *   <li>The capture copy has sent two of five existing rows, and has three pending changes.
 *   <li>The capture mirror has a reset and all its rows due.
 * </ul>
 */
final class OutboxData {
    private static final String ONE_HOUR = "leaseMillis=3600000";

    private final Checks checks;
    private final String shard;
    private JsonNode held;
    private JsonNode aside;
    private JsonNode resent;

    OutboxData(Checks checks, String shard) {
        this.checks = checks;
        this.shard = shard;
    }

    void fillFirstVersion() {
        List.of("a", "b", "c", "d", "e").forEach(name -> succeed(put(name, 1)));
    }

    void fillLastVersion() {
        fillSettledJobs();
        fillPendingJobs();
        succeed(command(shard, "Load", "{'key':'aside','text':'" + "x".repeat(100) + "'}"));
        settle("bulk/fail", receive("bulk", ONE_HOUR, "aside"), ",'setAside':true");
        succeed(command(shard, "Load", "{'key':'pending','text':'" + "y".repeat(300) + "'}"));
        fillCaptures();
    }

    private void fillSettledJobs() {
        settle("jobs/acknowledge", emitAndReceive("done", ONE_HOUR), "");
        JsonNode discarded = emitAndReceive("discarded", ONE_HOUR);
        settle("jobs/fail", discarded, ",'setAside':true");
        run(outbox("jobs " + idOf(discarded) + " --discard --yes"));
        aside = emitAndReceive("aside", ONE_HOUR + "&maxAttempts=2");
        settle("jobs/fail", aside, ",'reason':'first-failure'");
        settle("jobs/fail", receive("jobs", ONE_HOUR + "&maxAttempts=2", "aside"), ",'reason':'second-failure'");
        resent = emitAndReceive("resent", ONE_HOUR);
        settle("jobs/fail", resent, ",'setAside':true");
    }

    /** Each key stays leased until the last receive, which would otherwise get it too. */
    private void fillPendingJobs() {
        settle("jobs/release", emitAndReceive("held", ONE_HOUR), "");
        held = receive("jobs", "leaseMillis=5000", "held");
        settle("jobs/extend?" + ONE_HOUR, held, "");
        settle("jobs/fail", emitAndReceive("failed", ONE_HOUR), "");
        JsonNode failed = receive("jobs", ONE_HOUR, "failed");
        emitAndReceive("expired", "leaseMillis=1000&maxAttempts=1");
        settle("jobs/fail", failed, "");
        run(outbox("jobs " + idOf(resent) + " --resend"));
        succeed(emit("fresh"));
        Checks.demand(emit("surplus"), "{'body':{'code':'backlog-full'}}");
    }

    private void fillCaptures() {
        settle("copy/acknowledge", receive("copy", ONE_HOUR, "a", "b"), "");
        succeed(put("a", 2) + traced("update"));
        succeed(command(shard, "Remove", "{'name':'b'}"));
        succeed(put("f", 3));
        run(outbox("mirror --reset --yes"));
        Checks.demand("post " + url("mirror/resend-rows"), "{'status':204}");
    }

    void record() {
        checks.section("The outboxes of " + shard + " have their counts, and the full one refuses an event");
        checks.eventually("tables get " + shard + " items f" + A, "{'row':{'name':'f','cents':3}}");
        checks.asAnswered("tables list " + shard + A, "pending", "setAside", "fullPercent");
        checks.probe(emit("surplus"), "{'body':{'code':'backlog-full'}}");
        recordJobs();
        recordCaptures();
    }

    private void recordJobs() {
        checks.section("Its set-aside event has its attempts, its last reason and its time");
        String listed = "{'id':'" + idOf(aside) + "','attempts':2,'value':{'name':'aside'},'reason':'second-failure'}";
        checks.once(outbox("jobs"), "{'events':[" + listed + "]}");
        checks.asAnswered(outbox("jobs"), "time");

        checks.section("A consumer gets the next attempts with their traces, but neither the leased event nor one whose last lease has expired");
        consume("jobs", job("failed", 3, ""), job("fresh", 1, ""), job("resent", 1, ",'id':'" + idOf(resent) + "'"));
        checks.once(outbox("jobs"), "{'events':[" + listed + ",{'attempts':1,'value':{'name':'expired'}}]}");

        checks.section("The lease still belongs to its receipt, and the set-aside events can be sent again");
        checks.probe(settlement("jobs/extend", held, ""), "{'status':204}");
        checks.probe(settlement("jobs/release", held, ""), "{'status':204}");
        checks.once(outbox("jobs --resend"), "{'count':2}");
        consume("jobs", job("aside", 1, ",'id':'" + idOf(aside) + "'"), job("expired", 1, ""), job("held", 1, ""));
        checks.probe(emit("surplus"), "{'status':200}");
    }

    private void recordCaptures() {
        checks.section("Its capture gives the pending changes, and continues with the third existing row");
        consume(
                "copy",
                "{'value':{'kind':'UPDATE','before':" + item("a", 1) + ",'after':" + item("a", 2) + "},'traceparent':'" + trace("update") + "'}",
                "{'value':{'kind':'DELETE','before':" + item("b", 1) + "}}",
                existing("c", 1),
                existing("d", 1),
                existing("e", 1),
                "{'value':{'kind':'INSERT','after':" + item("f", 3) + "}}",
                existing("f", 3));
        checks.section("The capture that was reset gives the reset and all rows");
        consume("mirror", existing("a", 2), existing("c", 1), existing("d", 1), existing("e", 1), existing("f", 3), "{'value':{'kind':'RESET'}}");
    }

    private void consume(String outbox, String... events) {
        checks.probe("consume " + url(outbox) + " " + events.length, "[" + String.join(",", events) + "]");
    }

    private static String job(String key, int attempt, String more) {
        return "{'value':{'name':'" + key + "'},'attempt':" + attempt + ",'traceparent':'" + trace(key) + "'" + more + "}";
    }

    private static String existing(String name, int cents) {
        return "{'value':{'kind':'EXISTING','after':" + item(name, cents) + "}}";
    }

    private static String item(String name, int cents) {
        return "{'name':'" + name + "','cents':" + cents + "}";
    }

    private String put(String name, int cents) {
        return command(shard, "Put", item(name, cents));
    }

    private String emit(String key) {
        return command(shard, "Emit", "{'key':'" + key + "'}") + traced(key);
    }

    private JsonNode emitAndReceive(String key, String terms) {
        succeed(emit(key));
        return receive("jobs", terms, key);
    }

    /** Returns the events of one lease, which must have just these keys. */
    private JsonNode receive(String outbox, String terms, String... keys) {
        String events = Stream.of(keys).map(key -> "{'key':'" + key + "'}").collect(Collectors.joining(","));
        return Checks.demand("post " + url(outbox + "/receive?" + terms), "{'body':{'events':[" + events + "]}}").at("/body/events");
    }

    private void settle(String action, JsonNode events, String more) {
        Checks.demand(settlement(action, events, more), "{'status':204}");
    }

    private String settlement(String action, JsonNode events, String more) {
        return "post " + url(action) + " {'receipts':['" + String.join("','", events.findValuesAsString("receipt")) + "']" + more + "}";
    }

    private static String idOf(JsonNode events) {
        return events.path(0).path("id").asString();
    }

    private String url(String path) {
        return API + shard + "/outboxes/" + path;
    }

    private String outbox(String arguments) {
        return "tables outbox " + shard + " " + arguments + A;
    }
}
