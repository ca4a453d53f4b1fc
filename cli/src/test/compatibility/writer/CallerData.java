package fixture;

import static fixture.WriteData.B;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.attempt;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * The part of {@link ReleaseNineData} with callers, idempotency keys, renames and drops. The node s1 has an access file, and three shards of
 * {@link Stalls}. Each has commands and answers of named callers in its checkpoint and in its log.
 */
final class CallerData {
    /** A Raft shard with the renames and drops in its checkpoint. */
    private static final String CHECKPOINTED = "checkpointed";

    /** A Paxos shard with the renames and drops in its log. */
    private static final String LOGGED = "logged";

    /** A Raft shard that still has version 1. */
    private static final String BEHIND = "behind";

    private static final List<String> SHARDS = List.of(CHECKPOINTED, LOGGED, BEHIND);
    private static final String OPERATOR = as("admin");

    private final WriteData writer;

    CallerData(WriteData writer) {
        this.writer = writer;
    }

    static void configure() throws IOException {
        LastingCertificates.write(ROOT, "s1");
        Files.writeString(ROOT.resolve("access.yaml"), "certificates: {node: [s1]}\ntokens:\n"
                + token("admin", "operator") + token("ann", "writer") + token("bob", "writer"));
        WriteData.configure("s1", 7434, "tls: {certificate: s1.crt, key: s1.key, ca: ca.crt}\naccessFile: access.yaml\n");
    }

    private static String token(String name, String role) {
        String sha256 = run("certs token " + name + " --role " + role + " --save @/" + name + ".token").findValue("sha256").asString("");
        return "  - {name: " + name + ", role: " + role + ", sha256: '" + sha256 + "'}\n";
    }

    static void fillFirstVersion() {
        await("init --voters 1" + OPERATOR, answer -> true);
        for (String shard : SHARDS) {
            run("shards create " + shard + " --application stalls --replicas 1 --consensus " + (shard.equals(LOGGED) ? "paxos" : "raft") + OPERATOR);
            run(early(shard, "ann"));
            attempt(refused(shard));
            run(jot(shard));
            run("snapshot take " + shard + OPERATOR);
        }
    }

    static void fillLastVersion() {
        for (String shard : List.of(CHECKPOINTED, LOGGED)) {
            await("shards upgrade " + shard + OPERATOR, answer -> true);
            await("tables list " + shard + OPERATOR, answer -> answer.path("version").asInt() == 3);
        }
        run("snapshot take " + CHECKPOINTED + OPERATOR);
        SHARDS.forEach(shard -> await(late(shard, "bob"), answer -> true));
    }

    void record() {
        writer.section("The shard at version 1 has the first names and the table notes, until this build renames and drops them");
        expectCatalog(BEHIND, 1);
        expectItems(BEHIND, "items", "owner", "ann", "bob");
        writer.check("tables get " + BEHIND + " notes ann" + OPERATOR);
        writer.poll("shards upgrade " + BEHIND + OPERATOR, "-");
        for (String shard : SHARDS) {
            writer.section("The shard " + shard + " has the new names, and its rows have their callers");
            expectCatalog(shard, 3);
            expectItems(shard, "offers", "seller", "ann", "bob");
            writer.section("Its dropped table and command are gone");
            expectFailure("tables get " + shard + " notes ann" + OPERATOR);
            expectFailure(jot(shard));
            writer.section("A repeat gets its first answer, and the repeat of another caller gets none");
            expectResult(early(shard, "ann"), "ann");
            expectResult(late(shard, "bob"), "bob");
            expectFailure(refused(shard));
            expectFailure(early(shard, "bob"));
            expectFailure(late(shard, "ann"));
            writer.section("It takes new commands under the first and the present names");
            expectResult(add(shard, 3, "ann"), "ann");
            expectResult("tables call " + shard + " Offer {\"seller\":\"ann\",\"number\":4}" + as("bob"), "bob");
            expectItems(shard, "offers", "seller", "ann", "bob", "ann", "bob");
        }
    }

    private void expectCatalog(String shard, int version) {
        String command = "tables list " + shard + OPERATOR;
        await(command, answer -> answer.path("version").asInt() == version);
        writer.poll(command, "version", "name", "outboxes");
    }

    private void expectItems(String shard, String table, String field, String... callers) {
        for (int i = 0; i < callers.length; i++) {
            String row = "{\"" + field + "\":\"ann\",\"number\":" + (i + 1) + ",\"caller\":\"" + callers[i] + "\"}";
            writer.require("tables get " + shard + " " + table + " ann " + (i + 1) + OPERATOR, "{\"row\":" + row + "}");
        }
    }

    private void expectResult(String command, String caller) {
        String result = writer.check(command, "result").path("result").asString("");
        if (!result.equals(caller)) {
            throw new IllegalStateException(command + " has the result " + result + ", and not " + caller);
        }
    }

    private void expectFailure(String command) {
        int status = attempt(command).status();
        if (status == 0) {
            throw new IllegalStateException(command + " has succeeded");
        }
        writer.checkExit(status, command);
    }

    private static String early(String shard, String caller) {
        return add(shard, 1, caller) + " --idempotency-key early";
    }

    private static String late(String shard, String caller) {
        return add(shard, 2, caller) + " --idempotency-key late";
    }

    /** Is refused at first, and would succeed if it ran again after the late command. */
    private static String refused(String shard) {
        return add(shard, 3, "ann") + " --idempotency-key refused";
    }

    private static String add(String shard, int number, String caller) {
        return "tables call " + shard + " Add {\"owner\":\"ann\",\"number\":" + number + "}" + as(caller);
    }

    private static String jot(String shard) {
        return "tables call " + shard + " Jot {\"author\":\"ann\",\"text\":\"soon-dropped\"}" + as("ann");
    }

    private static String as(String caller) {
        return " --tls-ca @/ca.crt --token-file @/" + caller + ".token" + B;
    }
}
