package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardId;
import io.quorate.wal.io.Directory;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.segment.Durability;
import io.quorate.wal.segment.LogIdentity;
import io.quorate.wal.segment.LogLimits;
import io.quorate.wal.segment.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Runs this build on the data that earlier builds wrote. Each {@code data.zip} comes with a {@code checks.txt}, whose lines are:
 *
 * <pre>
 * # TITLE      what the following checks show
 * $ COMMAND    must succeed, and its answer must match the JSON on the next line (see {@link JsonMatch})
 * ~ COMMAND    the same, but it is repeated until it does
 * ? COMMAND    is repeated until one of its findings matches the next line
 * ! COMMAND    must end with the exit status on the next line
 * = FILE FILE  must have the same content
 * + DIRECTORY  holds a segmented log, to which an entry is appended
 * % LOG        must have the digest on the next line (see {@link LogDigest})
 * &amp; PROBE      must have an answer that matches the next line (see {@link DataProbe})
 * </pre>
 *
 * <p>{@code @} stands for the directory of the unpacked data.
 */
class StoredDataTest {
    /** The data of release 0.4, whose three clusters take too long for the smoke set. */
    private static final Path LEVEL_TEN = Baselines.DIRECTORY.resolve("70b7030e/data.zip");

    /** The data of release 0.2, which takes too long as well. */
    private static final Path LEVEL_EIGHT = Baselines.DIRECTORY.resolve("16f9d549/data.zip");

    /** The data of release 0.3, whose checks mostly wait for its nodes. */
    private static final Path LEVEL_NINE = Baselines.DIRECTORY.resolve("a46c7165/data.zip");

    /** The data of release 0.5. {@link ReleasedLogsTest} reads a part of it in the smoke set. */
    private static final Path PROTECTION = Baselines.DIRECTORY.resolve("3566c99a/data.zip");

    /** The data of release 0.6. */
    private static final Path RELEASE_SIX = Baselines.DIRECTORY.resolve("be04a62b/data.zip");

    /** The data of release 0.7. */
    private static final Path RELEASE_SEVEN = Baselines.DIRECTORY.resolve("dd172a67/data.zip");

    /** The data of release 0.8. */
    private static final Path RELEASE_EIGHT = Baselines.DIRECTORY.resolve("491cf1a4/data.zip");

    /** The data of release 0.9. */
    private static final Path RELEASE_NINE = Baselines.DIRECTORY.resolve("f9362398/data.zip");

    /** The moves of replicas that release 0.9 left unfinished. */
    private static final Path UNFINISHED_MOVES = Baselines.DIRECTORY.resolve("f9362398-moves/data.zip");

    /** The data of feature level 11, with tables. */
    private static final Path LEVEL_ELEVEN = Baselines.DIRECTORY.resolve("level-11/data.zip");

    /** The data of feature level 13. */
    private static final Path LEVEL_THIRTEEN = Baselines.DIRECTORY.resolve("level-13/data.zip");

    /** The data of feature level 14. */
    private static final Path LEVEL_FOURTEEN = Baselines.DIRECTORY.resolve("level-14/data.zip");

    /** Each has what its release added. */
    static List<Path> fixtures() throws IOException {
        return Baselines.named("data.zip").stream()
                .filter(zip -> !isBase(zip)
                        && !List.of(
                                        LEVEL_EIGHT,
                                        LEVEL_NINE,
                                        LEVEL_TEN,
                                        PROTECTION,
                                        RELEASE_SIX,
                                        RELEASE_SEVEN,
                                        RELEASE_EIGHT,
                                        RELEASE_NINE,
                                        UNFINISHED_MOVES,
                                        LEVEL_ELEVEN,
                                        LEVEL_THIRTEEN,
                                        LEVEL_FOURTEEN)
                                .contains(zip))
                .toList();
    }

    /** Each has the features of earlier releases, as a later one writes them. {@link ForeignLocaleTest} runs their checks. */
    static List<Path> baseFixtures() throws IOException {
        return Baselines.named("data.zip").stream()
                .filter(StoredDataTest::isBase)
                .toList();
    }

    private static boolean isBase(Path zip) {
        return zip.getParent().toString().endsWith("-base");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("fixtures")
    void dataOfAnEarlierBuildIsReadInFullAndTakesNewWrites(Path zip) throws IOException {
        runChecks(zip);
    }

    @Test
    @Tag("integration")
    void dataOfFeatureLevelEightIsReadInFullAndTakesNewWrites() throws IOException {
        runChecks(LEVEL_EIGHT);
    }

    @Test
    @Tag("integration")
    void dataOfFeatureLevelNineIsReadInFullAndTakesNewWrites() throws IOException {
        runChecks(LEVEL_NINE);
    }

    @Test
    @Tag("integration")
    void dataOfFeatureLevelTenIsReadInFullAndItsOperationsFinish() throws IOException {
        runChecks(LEVEL_TEN);
    }

    @Test
    @Tag("integration")
    void tablesOfFeatureLevelElevenAreReadInFullAndTheirIndexBuildsFinish() throws IOException {
        runChecks(LEVEL_ELEVEN);
    }

    @Test
    @Tag("integration")
    void theMessagesOfRelease08ArriveOnceAndItsBackfillFinishesAtTheNewestLevel() throws IOException {
        runChecks(RELEASE_EIGHT);
    }

    @Test
    @Tag("integration")
    void theCallersJournalsRenamesAndDropsOfRelease09KeepTheirMeaningAndItsRewindFinishes() throws IOException {
        runChecks(RELEASE_NINE);
    }

    @Test
    @Tag("integration")
    void theMovesThatRelease09LeftUnfinishedEndOnTheNodesThatItChose() throws IOException {
        runChecks(UNFINISHED_MOVES);
    }

    @Test
    @Tag("integration")
    void theUsersKeysOutboxesTracesAndPurgesOfFeatureLevelFourteenKeepTheirMeaning() throws IOException {
        runChecks(LEVEL_FOURTEEN);
    }

    @Test
    @Tag("release")
    void theDeclarationsNotesAndPinsOfRelease05KeepTheirMeaning() throws IOException {
        runChecks(PROTECTION);
    }

    @Test
    @Tag("release")
    void theOutboxArchivesAndLineageOfRelease06KeepTheirMeaning() throws IOException {
        runChecks(RELEASE_SIX);
    }

    @Test
    @Tag("release")
    void theTablesOfRelease07AreWholeInReplicasStandbysArchivesAndBackups() throws IOException {
        runChecks(RELEASE_SEVEN);
    }

    @Test
    @Tag("release")
    void theMessagesLossesAndAnswersOfFeatureLevelThirteenKeepTheirMeaning() throws IOException {
        runChecks(LEVEL_THIRTEEN);
    }

    private static void runChecks(Path zip) throws IOException {
        Path checks = zip.resolveSibling("checks.txt");
        try (DataFixture fixture = new DataFixture()) {
            fixture.unpack(zip);
            // Only these checks start an archive. Those that run in the other fixtures must continue without the key.
            if (Files.readString(checks).contains("archive start")) {
                fixture.allowArchives();
            }
            fixture.restart();
            check(checks.toString(), Files.readAllLines(checks));
        }
    }

    /** Runs lines of checks on the fixture that is open. */
    static void check(String source, List<String> checks) throws IOException {
        Iterator<String> lines = checks.iterator();
        String title = "";
        List<CompletableFuture<Void>> discards = new ArrayList<>();
        while (lines.hasNext()) {
            String line = lines.next();
            String text = line.substring(2);
            String context = source + ": " + title + ": " + text;
            if (line.startsWith("$ salvage discard")) {
                // Each waits several seconds for a node that is down, so consecutive ones run side by side.
                String recorded = lines.next();
                discards.add(CompletableFuture.runAsync(
                        () -> assertAnswer(context, text, recorded), task -> new Thread(task, "discard").start()));
                continue;
            }
            discards.forEach(CompletableFuture::join);
            switch (line.charAt(0)) {
                case '#' -> title = text;
                case '$' -> assertAnswer(context, text, lines.next());
                case '~' -> awaitAnswer(context, text, lines.next());
                case '?' -> awaitFinding(context, text, lines.next());
                case '!' -> assertExit(context, text, Integer.parseInt(lines.next()));
                case '=' -> assertSameContent(context, text.split(" "));
                case '+' -> append(path(text));
                case '%' -> assertThat(LogDigest.of(text)).as("%s", context).isEqualTo(lines.next());
                case '&' -> assertMatch(context, lines.next(), DataProbe.of(expand(text)));
                default -> throw new IllegalArgumentException(source + " has an unknown kind of line: " + line);
            }
        }
        discards.forEach(CompletableFuture::join);
    }

    private static void assertAnswer(String context, String command, String recorded) {
        CommandReply answer = CommandReply.of(command, DataFixture.ROOT);
        // Several archives were copied while they ran, and their restores say that they may lack writes.
        boolean partial = command.startsWith("restore ")
                && !answer.json().path("complete").asBoolean(true);
        assertThat(answer.status()).as("%s: %s", context, answer).isEqualTo(partial ? ExitCode.PARTLY.status() : 0);
        assertMatch(context, recorded, answer.json());
    }

    private static void assertExit(String context, String command, int status) {
        CommandReply answer = CommandReply.of(command, DataFixture.ROOT);
        assertThat(answer.status()).as("%s: %s", context, answer).isEqualTo(status);
    }

    private static void assertMatch(String context, String recorded, JsonNode actual) {
        assertThat(JsonMatch.differences(CommandReply.parse(recorded), actual))
                .as("%s", context)
                .isEmpty();
    }

    private static void awaitAnswer(String context, String command, String recorded) {
        await().atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .untilAsserted(() -> assertAnswer(context, command, recorded));
    }

    private static void awaitFinding(String context, String command, String recorded) {
        Recorder.eventually()
                .untilAsserted(() -> assertThat(CommandReply.of(command, DataFixture.ROOT)
                                .json()
                                .path("findings"))
                        .as("%s", context)
                        .anySatisfy(finding -> assertMatch(context, recorded, finding)));
    }

    private static void assertSameContent(String context, String[] files) {
        assertThat(path(files[1])).as("%s", context).hasSameBinaryContentAs(path(files[0]));
    }

    /** No command writes to a segmented log. */
    static void append(Path directory) throws IOException {
        LogIdentity identity = new LogIdentity(new ClusterId(new UUID(1, 2)), new ShardId("journal"), Generation.FIRST);
        LogLimits limits = new LogLimits(4096, Duration.ofDays(1), Duration.ofSeconds(1));
        try (SegmentedLog log = SegmentedLog.open(Directory.onDisk(directory), identity, limits)) {
            assertThat(log.mended()).isEmpty();
            log.append(LogRecord.sessionless(EntryKind.USER, Bytes.utf8("new")), 9, 200_000, Durability.SYNC);
        }
    }

    private static Path path(String text) {
        return Path.of(expand(text));
    }

    private static String expand(String text) {
        return text.replace("@", DataFixture.ROOT.toString());
    }
}
