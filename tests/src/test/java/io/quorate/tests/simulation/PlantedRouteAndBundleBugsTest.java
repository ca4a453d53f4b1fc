package io.quorate.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.simulation.PatchedBuild.Patch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of routes over HTTP and of what a debug bundle leaves out, unchanged, must fail with each planted bug. */
@Tag("chaos")
class PlantedRouteAndBundleBugsTest {
    private static final PatchedTestRun ROUTES = new PatchedTestRun("cli", "io.quorate.cli.http.RoutesOverHttpTest");
    private static final PatchedTestRun PAGES = new PatchedTestRun("server", "io.quorate.server.api.RouteScanTest");
    private static final PatchedTestRun BUNDLE =
            new PatchedTestRun("server", "io.quorate.server.support.BundleContentTest");
    private static final String MISSED = "aNodeThatMissedASplitFindsTheHalves";
    private static final String MERGED = "thePagesHaveEachRoutedKeyOnceInOrderAndFromItsOwnShard";
    private static final String LOG = "theLogKeepsFormatsNumbersAndNamesButNoOtherText";

    enum PlantedBug {
        A_LIST_TRUSTS_AN_OLD_GAP(
                ROUTES, MISSED, "Expecting actual: []", inServer("api.RoutedCall", "current != route &&", "false &&")),
        A_WATCH_RESUMES_ACROSS_A_NEW_RANGE(
                ROUTES, MISSED, "expected: 410", inServer("api.ChangeRequest", "|| !afterEnding.equals(idEnding)", "")),
        ONE_SHARD_TAKES_THE_KEYS_OF_TWO(
                ROUTES,
                "aTransactionOfTwoShardsIsNeverApplied",
                "expected: 409",
                inServer("api.RoutedCall", "first.onlyForRepeats()", "first")),
        A_ROLE_ON_ANY_SHARD_OPENS_A_ROUTE(
                new PatchedTestRun("cli", "io.quorate.cli.http.HttpAccessTest"),
                "aRouteNeedsTheRoleOnEachShardThatARequestReaches",
                "expected: 403",
                inServer("api.RoutedCall", "authorize(shard);", "")),
        A_PAGE_SHOWS_KEYS_THAT_MOVED(
                PAGES, MERGED, "expected:", inServer("api.RouteScan", "routedTo(shard, route, more)", "more")),
        A_PAGE_SKIPS_THE_REST_OF_A_SHARD(
                PAGES,
                MERGED,
                "expected:",
                inServer(
                        "api.RouteScan",
                        ".min(Comparator.naturalOrder())",
                        ".max(Comparator.naturalOrder()).filter(any -> other.next().isPresent())")),
        THE_LOG_SHOWS_ANY_TEXT(
                BUNDLE, LOG, "secret", inServer("support.RecentLog", "names.contains(value.text())", "true")),
        THE_LOG_SHOWS_COMPUTED_FORMATS(
                BUNDLE, LOG, "secret", inServer("support.LogTemplate", "|| !isConstant(format)", "")),
        THE_LOG_SHOWS_MESSAGES_OF_EXCEPTIONS(
                BUNDLE, LOG, "secret", inServer("support.RecentLog", "cause.getClass().getName()", "cause")),
        ANY_OPTION_OF_THE_JVM_IS_SHOWN(
                BUNDLE,
                "onlySizesAndSwitchesOfTheJvmAreShown",
                "secret",
                inServer("support.RuntimeSupport", ".filter(PLAIN_OPTION.asMatchPredicate())", "")),
        A_RENAMED_THREAD_IS_SHOWN(
                BUNDLE,
                "aThreadOfTheNodeKeepsItsNameWhenAnApplicationRenamesIt",
                "secret",
                inServer("support.RuntimeSupport", "thread.threadId(), name", "thread.threadId(), thread.getName()"));

        private final PatchedTestRun run;
        private final String test;
        private final String symptom;
        private final Patch patch;

        PlantedBug(PatchedTestRun run, String test, String symptom, Patch patch) {
            this.run = run;
            this.test = test;
            this.symptom = symptom;
            this.patch = patch;
        }
    }

    private static Patch inServer(String className, String before, String after) {
        return Patch.ofMain("server", "io.quorate.server." + className, before, after);
    }

    @ParameterizedTest
    @EnumSource
    void aTestFailsWithTheBug(PlantedBug bug, @TempDir Path directory) throws Exception {
        assertThat(bug.run.failureOf(bug.test, bug.patch, directory))
                .containsPattern("Assertion(Failed)?Error")
                .containsIgnoringWhitespaces(bug.symptom);
    }
}
