package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.http.ApiCaller.Exchange;
import io.quorate.failover.operations.OperationsAdmin;
import io.quorate.statemachine.node.ClusterAdmin;
import java.time.Duration;

/** Checks the routes of backups on the cluster of {@link HttpApiTest}, whose nodes allow one place. */
record BackupRouteChecks(ApiCaller api, ClusterAdmin admin, String backupPlace) {
    void backUpAndRestore() {
        String place = backupPlace + "/manual";
        api.post("backups", "{}").expect(400, "place");
        api.post("backups", "{'place':'" + backupPlace + "/../other'}").expect(400);
        api.post("backups", "{'place':'" + backupPlace + "-not'}").expect(409, "backupPlaces");
        api.post("backups/restore", "{'place':'" + backupPlace + "-not'}").expect(409, "backupPlaces");
        api.get("backups?place=" + backupPlace + "-not").expect(409, "backupPlaces");
        api.post("backups/restore", "{'place':'" + place + "'}").expect(404, "UNKNOWN_BACKUP");

        api.post("shards", "{'name':'saved','nodes':['n1','n2','n3']}").expect(201);
        api.put("shards/saved/keys/k", "kept").expect(200);
        awaitDone(api.post("backups", "{'place':'" + place + "'}").expect(202));
        api.get("backups?place=" + place).expect(200, "\"number\":1").expect(200, "\"saved\"");
        String restore = "{'place':'" + place + "','only':['saved']}";
        api.post("backups/restore", restore).expect(409, "EXISTS");
        api.delete("shards/saved?confirm=true");
        awaitDone(api.post("backups/restore", restore).expect(202));
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> api.get("shards/saved/keys/k").expect(200, "kept"));
        api.delete("backups?number=1&place=" + place).expect(400, "NOT_CONFIRMED");
        api.delete("backups?number=2&confirm=true&place=" + place).expect(404, "UNKNOWN_BACKUP");
        api.delete("backups?number=1&confirm=true&place=" + place).expect(200);
        api.get("backups?place=" + place).expect(200, "\"backups\":[]");
    }

    private void awaitDone(Exchange started) {
        OperationsAdmin.of(admin).await(started.at("/id"), line -> {});
    }

    void setAndRemoveTheSchedule() {
        api.json("PUT", "backups/schedule", "{'place':'" + backupPlace + "','keep':0}")
                .expect(400);
        api.json("PUT", "backups/schedule", "{'place':'" + backupPlace + "-not'}")
                .expect(409, "backupPlaces");
        api.json("PUT", "backups/schedule", "{'place':'" + backupPlace + "','keep':3}")
                .expect(200);
        try {
            api.get("backups/schedule").expect(200, "\"everyMillis\":3600000,\"keep\":3");
            api.json("PUT", "backups/schedule", "{'place':'" + backupPlace + "','everyMillis':7200000}")
                    .expect(200, "\"everyMillis\":7200000,\"keep\":3");
        } finally {
            api.delete("backups/schedule").expect(200);
        }
        assertThat(api.get("backups/schedule").expect(200).json().has("schedule"))
                .isFalse();
    }
}
