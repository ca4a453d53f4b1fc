package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.kv.KvCommand;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** The checks of raw entries, transactions and gossip types that {@link HttpApiTest} runs on its cluster. */
record DataRouteChecks(ApiCaller api) {
    void run() {
        for (String engine : List.of("raft", "paxos", "gossip")) {
            String options = engine.equals("gossip") ? "{'conflicts':'siblings'}" : "{}";
            api.post(
                            "shards",
                            "{'name':'" + engine + "','engine':'" + engine + "','options':" + options
                                    + ",'nodes':['n1']}")
                    .expect(201);
            String shard = "shards/" + engine;
            paging(shard);
            rawBodies(shard);
            if (engine.equals("gossip")) {
                siblings(shard);
                mergeableTypes(shard);
            } else {
                transactions(shard);
                badTransactions(shard);
            }
            api.delete(shard + "?confirm=true").expect(204);
        }
    }

    private void paging(String shard) {
        List.of("user1", "user2", "v")
                .forEach(key -> api.put(shard + "/keys/" + key, key).expect(200));
        String list = shard + "/keys?prefix=user&limit=1";
        ApiCaller.Exchange first = api.get(list);
        String next = first.at("/next");
        assertThat(first.at("/entries/0/versionString")).isNotEmpty().isEqualTo(first.at("/entries/0/version"));
        assertThat(api.get(list + "&cursor=" + next).at("/entries/0/key")).isEqualTo("dXNlcjI=");
        for (String mixed : List.of("&from=", "&encoding=base64url&from=", "&encoding=base64url&cursor=")) {
            api.get(list + mixed + next).expect(400, "cursor");
        }
    }

    private void rawBodies(String shard) {
        Bytes key = Bytes.utf8("raw");
        String lsn = api.send(
                        "POST",
                        shard + "/entries",
                        KvCommand.put(key, Bytes.utf8("bytes")).encode().toArray())
                .expect(200)
                .header("Quorate-Lsn");
        assertThat(api.get(shard + "/keys/raw")
                        .expect(200, "bytes")
                        .header("ETag")
                        .replace("\"", ""))
                .isEqualTo(lsn);
        api.send(
                        "POST",
                        shard + "/query" + (lsn.isEmpty() ? "" : "?after=" + lsn),
                        KvQuery.get(key).encode().toArray())
                .expect(200, "bytes");
        for (String malformed : List.of("", "nonsense")) {
            assertThat(api.post(shard + "/query", malformed).expect(400).at("/outcome"))
                    .isEmpty();
            assertThat(api.post(shard + "/entries", malformed).at("/outcome")).isEqualTo("rejected");
        }
        api.with("If-Match", "*").post(shard + "/entries", "").expect(400, "If-Match");
    }

    private void transactions(String shard) {
        String version = api.put(shard + "/keys/a", "1").at("/version");
        String move = "{'conditions':[{'key':'v','value':'v'},{'key':'a','version':" + version
                + "},{'key':'b','exists':false}]," + "'writes':[{'key':'a','delete':true},{'key':'b','value':'Zoë'}]}";
        api.post(shard + "/transactions", move).expect(200);
        api.post(shard + "/transactions", move).expect(412, "\"condition\":1");
        api.get(shard + "/keys/a").expect(404);
        api.get(shard + "/keys/b").expect(200, "Zoë");

        api.put(shard + "/keys/long?ttlMillis=3600000", "stays").expect(200);
        api.put(shard + "/keys/a?ttlMillis=1", "").expect(200);
        api.post(shard + "/transactions?encoding=base64url", "{'writes':[{'key':'Yg','value':'AP8','ttlMillis':1}]}")
                .expect(200);
        api.with("If-None-Match", "*").put(shard + "/keys/c?ttlMillis=1", "").expect(200);
        Awaitility.await()
                .untilAsserted(() -> List.of("a", "b", "c")
                        .forEach(key -> api.get(shard + "/keys/" + key).expect(404)));
        api.get(shard + "/keys/long").expect(200, "stays");
        api.get(shard + "/items").expect(409, "WRONG_ENGINE");
    }

    private void badTransactions(String shard) {
        Map.of(
                        "{'key':'a'}",
                        "'value' is missing",
                        "{'key':'','value':''}",
                        "0 bytes",
                        "{'key':'a','value':1.10}",
                        "writes.value",
                        "{'key':'a','value':'\\ud800'}",
                        "surrogate",
                        "{'key':'a','value':'','delete':true}",
                        "neither",
                        "{'key':'a','value':'','ttlMillis':0}",
                        "INVALID",
                        "null",
                        "writes")
                .forEach((write, message) -> api.post(shard + "/transactions", "{'writes':[" + write + "]}")
                        .expect(400, message));
        api.post(shard + "/transactions", "{'conditions':[{'key':'a'}]}").expect(400, "exactly one");
    }

    private void siblings(String shard) {
        String stale = api.get(shard + "/items/v").at("/context");
        List.of("left", "right")
                .forEach(value ->
                        api.put(shard + "/keys/v?context=" + stale, value).expect(200));
        ApiCaller.Exchange conflicts = api.get(shard + "/items?conflicts=true");
        assertThat(conflicts.json().findValuesAsString("value")).containsExactly("right", "left");
        api.put(shard + "/keys/v?context=" + conflicts.at("/items/0/context"), "merged")
                .expect(200);
        api.delete(shard + "/keys/v?context=" + stale).expect(200);
        assertThat(api.get(shard + "/items/v").json().findValuesAsString("value"))
                .containsExactly("merged");
        api.put(shard + "/keys/v?ttlMillis=5", "").expect(400, "gossip");
        api.post(shard + "/transactions", "{'writes':[{'key':'a','value':''}]}").expect(400, "total order");
    }

    private void mergeableTypes(String shard) {
        String items = shard + "/items/";
        api.post(items + "n", "{'increment':9007199254740995}").expect(200);
        api.post(items + "n", "{'increment':-2}").expect(200);
        api.post(
                        items + "n",
                        "{'keep':{'type':'counter','context':'"
                                + api.get(items + "n").at("/context") + "'}}")
                .expect(200);
        api.get(items + "n").expect(200, "\"counter\":\"9007199254740993\"");
        api.post(items + "s", "{'set':{'add':['a','b']}}").expect(200);
        api.post(items + "s", "{'set':{'remove':['a']}}").expect(200);
        api.get(items + "s").expect(200, "\"set\":[\"b\"]");
        api.post(items + "m", "{'map':{'put':{'a':'1','b':'2'}}}").expect(200);
        api.post(items + "m", "{'map':{'remove':['a']}}").expect(200);
        api.get(items + "m").expect(200, "\"map\":{\"b\":\"2\"}");
        assertThat(api.post(items + "m", "{'increment':1}").at("/outcome")).isEqualTo("rejected");
        api.post(items + "m", "{'increment':1,'set':{}}").expect(400, "exactly one");

        api.post(items + "cw?encoding=base64url", "{'set':{'add':['AP8']}}").expect(200);
        api.get(items + "s").expect(409, "NOT_TEXT");
        api.get(items + "cw?encoding=base64url").expect(200, "AP8=");
    }
}
