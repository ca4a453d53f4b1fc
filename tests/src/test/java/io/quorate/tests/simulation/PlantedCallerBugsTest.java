package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of callers' names and answers, unchanged, must fail with each planted bug. */
@Tag("chaos")
class PlantedCallerBugsTest {
    private static final PatchedTestRun APPLY = new PatchedTestRun("tests", "io.quorate.tests.apply.CallerApplyTest");
    private static final PatchedTestRun STREAM =
            new PatchedTestRun("state-machine/cluster", "io.quorate.statemachine.service.StreamCallerTest");

    private static final PatchedTestRun TOKENS =
            new PatchedTestRun("server", "io.quorate.server.users.HttpCallersTest");

    private static final PatchedTestRun PAGES = new PatchedTestRun("server", "io.quorate.server.http.CrossOriginTest");
    private static final PatchedTestRun HTTP2 = new PatchedTestRun("cli", "io.quorate.cli.http.Http2Test");
    private static final PatchedTestRun WATCHES =
            new PatchedTestRun("cli", "io.quorate.cli.command.security.SharedWatchesTest");

    enum PlantedBug {
        A_PERSONAL_RESULT_IS_SHARED(
                WATCHES,
                "aResultThatDependsOnItsCallerGoesOnlyToThatCaller",
                Patch.ofMain("server", "io.quorate.server.api.WatchGroup", "if (personal) {", "if (number < 0) {")),
        ONE_IMPERSONAL_SHARD_IS_ENOUGH_TO_SHARE(
                WATCHES,
                "aResultThatDependsOnItsCallerGoesOnlyToThatCaller",
                Patch.ofMain(
                        "server",
                        "io.quorate.server.api.WatchApi",
                        "!impersonal.containsAll(reached)",
                        "impersonal.isEmpty()")),
        CALLERS_SHARE_THEIR_KEYS(
                APPLY,
                "fromLevelFourteenEachCallerHasItsOwnKeysWhateverItsClaims",
                Patch.ofMain(
                        "state-machine/store",
                        "io.quorate.statemachine.store.replica.StoredAnswers",
                        "new Encoder().text16(name).raw(key)",
                        "new Encoder().raw(key)")),
        A_CLIENT_CHOOSES_ITS_USER(
                STREAM,
                "onlyAPortWithoutAPolicyKeepsAUserThatAClientClaims",
                Patch.ofMain(
                        "state-machine/cluster",
                        "io.quorate.statemachine.service.StreamCaller",
                        "return access.isEmpty() && claimed",
                        "return claimed")),
        ANY_SIGNATURE_PASSES(
                TOKENS,
                "eachWrongSignatureIsRefusedWithItsCause",
                Patch.ofMain(
                        "server",
                        "io.quorate.server.users.TokenCheck",
                        "key -> verifies(token, key)",
                        "key -> key != null")),
        A_WITHDRAWN_KEY_STAYS_VALID(
                TOKENS,
                "aNewKeyWorksAtOnceAndAWithdrawnOneEndsItsUsers",
                Patch.ofMain("server", "io.quorate.server.users.TokenVerdict", " && source.known() == keys", "")),
        A_LISTED_ORIGIN_ADMINISTERS(
                PAGES,
                "onlyTheNodesOwnPageReachesTheAdministration",
                Patch.ofMain("server", "io.quorate.server.http.RequestGuard", "checkListedOrigin(call);", "")),
        A_LISTED_ORIGIN_USES_THE_CERTIFICATE(
                HTTP2,
                "aListedOriginCountsByItsTokenAndNeverByTheBrowsersCertificate",
                Patch.ofMain("server", "io.quorate.server.http.HttpCall", ".filter(_ -> !crossOrigin)", "")),
        A_SESSION_ANSWERS_ANYONE(
                APPLY,
                "noOtherCallerReadsForgetsOrEndsASession",
                Patch.ofMain(
                        "wal",
                        "io.quorate.wal.apply.WriterSession",
                        "return owner.get().equals(caller);",
                        "return true;")),
        A_KEY_ANSWERS_ANYONE(
                APPLY,
                "aKeyIsTheSameCallersDirectlyAndThroughANode",
                Patch.ofMain(
                        "state-machine/store",
                        "io.quorate.statemachine.store.replica.KeyedAnswer",
                        "if (caller.isEmpty()) {",
                        "if (record != null) {")),
        A_KEY_IS_LOST_IN_THE_UPGRADE(
                APPLY,
                "aRepeatWorksAcrossTheUpgradeAndItsSessionThenHasAnOwner",
                Patch.ofMain(
                        "state-machine/store",
                        "io.quorate.statemachine.store.replica.KeyedAnswer",
                        "(services ? PRIVATE : 0)",
                        "PRIVATE")),
        A_WRITER_IS_BELIEVED(
                STREAM,
                "aClientsOwnNameReplacesTheOneThatItClaims",
                Patch.ofMain(
                        "state-machine/cluster",
                        "io.quorate.statemachine.service.StreamCaller",
                        "AccessRole.NODE",
                        "AccessRole.WRITER"));

        private final PatchedTestRun run;
        private final String test;
        private final Patch patch;

        PlantedBug(PatchedTestRun run, String test, Patch patch) {
            this.run = run;
            this.test = test;
            this.patch = patch;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aTestFailsWithTheBug(PlantedBug bug, @TempDir Path directory) throws Exception {
        assertThat(bug.run.failureOf(bug.test, bug.patch, directory)).containsPattern("Assertion(Failed)?Error");
    }
}
