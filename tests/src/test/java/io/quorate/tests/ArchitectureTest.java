package io.quorate.tests;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;
import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.status.LeaderChoice;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.log.Membership;
import io.quorate.wal.log.ReplicatedLog;
import io.quorate.wal.resource.BackgroundRead;
import io.quorate.wal.resource.RateLimiter;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Starvation;
import io.quorate.wal.resource.Timeout;
import io.quorate.wal.segment.EntryFrames;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.time.InstantSource;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import tools.jackson.core.TreeNode;

/** The picture of docs/ARCHITECTURE.md, held. */
@AnalyzeClasses(
        packages = "io.quorate",
        importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.WithoutFixtures.class},
        cacheMode = CacheMode.PER_CLASS)
class ArchitectureTest {
    /** Leaves out the test jars of other modules. */
    static final class WithoutFixtures implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    private static final String[] PURE = {
        "io.quorate.topology..",
        "io.quorate.wal.log..",
        "io.quorate.wal.apply..",
        "io.quorate.wal.codec..",
        "io.quorate.wal.retry..",
        "io.quorate.wal.merge..",
        "io.quorate.wal.slot..",
        "io.quorate.wal.recovery..",
        "io.quorate.failover.recovery.plan..",
        "io.quorate.wal.membership..",
        "io.quorate.wal.ship..",
        "io.quorate.statemachine.kv",
        "io.quorate.wal.stripe",
        "io.quorate.paxos.core..",
        "io.quorate.gossip.swim..",
        "io.quorate.gossip.replication..",
        "io.quorate.gossip.conflict..",
        "io.quorate.failover.arbiter.core..",
        "io.quorate.failover.detector..",
        "io.quorate.failover.plan..",
        "io.quorate.statemachine.app..",
        "io.quorate.statemachine.client.authority..",
        "io.quorate.statemachine.node.lineage.core..",
        "io.quorate.statemachine.store.replica..",
        "io.quorate.statemachine.client.wire..",
        "io.quorate.statemachine.client.core..",
        "io.quorate.tables.codec.."
    };

    private static final DescribedPredicate<JavaMethodCall> ASKS_FOR_TIME_OR_CHANCE =
            DescribedPredicate.describe("asks for the time of day or for a random number", call -> {
                String owner = call.getTargetOwner().getName();
                String method = call.getTarget().getName();
                return owner.startsWith("java.time.") && method.equals("now")
                        || owner.equals(UUID.class.getName()) && method.equals("randomUUID")
                        || owner.equals(Math.class.getName()) && method.equals("random")
                        || owner.equals(System.class.getName()) && method.equals("identityHashCode")
                        || owner.equals(Collections.class.getName()) && method.equals("shuffle");
            });

    private static final DescribedPredicate<JavaAccess<?>> OPENS_A_MEMBER_OR_READS_A_THREAD_NAME =
            DescribedPredicate.describe("opens a private member or reads the name of a thread", access -> {
                String member = access.getTarget().getName();
                return member.matches("setAccessible|trySetAccessible|privateLookupIn")
                        || member.equals("getName") && access.getTargetOwner().isAssignableTo(Thread.class);
            });

    @ArchTest
    static final ArchTests apiMarks = ArchTests.in(ApiMarksTest.class);

    @ArchTest
    static final ArchTests moduleLayout = ArchTests.in(ModuleLayoutTest.class);

    @ArchTest
    static final ArchTests deletionRules = ArchTests.in(DeletionRulesTest.class);

    @ArchTest
    static final ArchTests ownershipRules = ArchTests.in(OwnershipRulesTest.class);

    @ArchTest
    static final ArchTests jvmDefaults = ArchTests.in(JvmDefaultsTest.class);

    @ArchTest
    static final ArchRule modulesDependInOneDirection = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("topology")
            .definedBy("io.quorate.topology..")
            .layer("wal")
            .definedBy("io.quorate.wal..")
            .optionalLayer("paxos")
            .definedBy("io.quorate.paxos..")
            .optionalLayer("gossip")
            .definedBy("io.quorate.gossip..")
            .layer("archive-s3")
            .definedBy("io.quorate.archive.s3..")
            .layer("state-machine")
            .definedBy("io.quorate.statemachine..")
            .layer("tables")
            .definedBy("io.quorate.tables..")
            .optionalLayer("failover")
            .definedBy("io.quorate.failover..")
            .layer("server")
            .definedBy("io.quorate.server..")
            .layer("cli")
            .definedBy("io.quorate.cli..")
            .layer("bench")
            .definedBy("io.quorate.bench..")
            .layer("tests")
            .definedBy("io.quorate.tests..")
            .whereLayer("tests")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("bench")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("cli")
            .mayOnlyBeAccessedByLayers("bench")
            .whereLayer("server")
            .mayOnlyBeAccessedByLayers("cli", "bench")
            .whereLayer("failover")
            .mayOnlyBeAccessedByLayers("server", "cli", "bench")
            .whereLayer("tables")
            .mayOnlyBeAccessedByLayers("failover", "server", "cli", "bench")
            .whereLayer("state-machine")
            .mayOnlyBeAccessedByLayers("tables", "failover", "server", "cli", "bench", "tests")
            .whereLayer("wal")
            .mayOnlyBeAccessedByLayers(
                    "paxos",
                    "gossip",
                    "archive-s3",
                    "state-machine",
                    "tables",
                    "failover",
                    "server",
                    "cli",
                    "bench",
                    "tests")
            .whereLayer("paxos")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("gossip")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("archive-s3")
            .mayOnlyBeAccessedByLayers("cli", "bench");

    @ArchTest
    static final ArchRule noPackageCycle =
            slices().matching("io.quorate.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule pureCoresKnowNoClockThreadFileSocketOrLogger = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "java.nio.file..", "java.nio.channels..", "java.net..", "org.slf4j..", "org.apache.ratis..")
                    .and(not(belongToAnyOf(URI.class, URISyntaxException.class)))) // A URI is only parsed text.
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.io\\.(File|RandomAccessFile|Console).*")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime");

    /** Randomness and time enter as arguments (a {@code RandomGenerator}, a number); what has to wait is the shell's. A hash is pure. */
    @ArchTest
    static final ArchRule pureCoresDrawNoRandomNumbersAskNoClockAndWaitForNothing = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .and()
            .doNotBelongToAnyOf(
                    ReplicatedLog.class, Membership.class) // the interface of logs, which answers with futures
            .should()
            .dependOnClassesThat(resideInAPackage("java.security..")
                    .and(not(belongToAnyOf(MessageDigest.class, NoSuchAlgorithmException.class))))
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.concurrent..", "java.util.logging..", "org.rocksdb..")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.(Random|SplittableRandom|Timer|TimerTask)")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(InstantSource.class)
            .orShould()
            .callMethodWhere(ASKS_FOR_TIME_OR_CHANCE);

    /** Else what is forbidden above would come in by a detour. The exceptions are the port of state stores, and classes that hold data. */
    @ArchTest
    static final ArchRule pureCoresUseOnlyPureOnesOfOurs = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat(resideInAPackage("io.quorate..")
                    .and(not(resideInAnyPackage(PURE)))
                    .and(not(resideInAPackage("io.quorate.statemachine.store")))
                    .and(not(belongToAnyOf(
                            Slowdown.class,
                            Starvation.class,
                            Timeout.class,
                            EntryFrames.class,
                            QueryResult.class,
                            LeaderChoice.class,
                            AdminJson.IfSet.class))));

    @ArchTest
    static final ArchRule onlyItsOwnerCodecsAndReportsReadTheSlowdown = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorate.wal.resource")
            .and()
            .haveNameNotMatching(".*\\.(CpuShortage|HeartbeatMessage|PacketCodec|LoadFindings|UsageMetrics)(\\$.*)?")
            .should(Accesses.where(DescribedPredicate.<JavaAccess<?>>describe(
                    "reads a shortage of CPU as a number",
                    access -> access.getTargetOwner().isEquivalentTo(Slowdown.class)
                                    && access.getName().equals("factor")
                            || access.getTargetOwner().isEquivalentTo(CpuShortage.class)
                                    && access.getName().equals("delayMillis"))))
            .because("a time that grows under load is a row of Timeout");

    @ArchTest
    static final ArchRule boundsOfWriterSessionsAreThoseOfTheFeatureLevelAndNoSetting = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorate.wal.apply..")
            .should(Accesses.where(DescribedPredicate.describe(
                    "constructs limits of sessions",
                    access -> access.getName().equals("<init>")
                            && access.getTargetOwner().isEquivalentTo(SessionLimits.class))));

    @ArchTest
    static final ArchRule theUsersSideShowsNothingOfRatisRocksDbOrGrpc = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.quorate.statemachine.app..", "io.quorate.statemachine.kv..", "io.quorate.statemachine.logapp..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.ratis..", "org.rocksdb..", "io.grpc..");

    @ArchTest
    static final ArchRule shardsAdministrationAndShippingUseNothingOfRatisButItsShadedGrpc = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.quorate.statemachine.store..",
                    "io.quorate.statemachine.shard..",
                    "io.quorate.statemachine.cluster..")
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.ratis..")
                    .and(not(resideInAPackage("org.apache.ratis.thirdparty.io.grpc.."))));

    @ArchTest
    static final ArchRule shardsKnowNothingOfTheRaftEngine = noClasses()
            .that()
            .resideInAnyPackage("io.quorate.statemachine.store..", "io.quorate.statemachine.shard..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorate.statemachine.raft..");

    /** Only what is in that package is checked when a node starts. */
    @ArchTest
    static final ArchRule theRaftEngineOpensPrivateMembersAndReadsThreadNamesOnlyInCompat = noClasses()
            .that()
            .resideInAPackage("io.quorate.statemachine.raft..")
            .and()
            .resideOutsideOfPackage("io.quorate.statemachine.raft.compat")
            .should(Accesses.where(OPENS_A_MEMBER_OR_READS_A_THREAD_NAME));

    @ArchTest
    static final ArchRule whatIsPublishedForTestsOfUsersNeedsNoTestFramework = noClasses()
            .that()
            .resideInAnyPackage("io.quorate.tests..")
            .and()
            .resideOutsideOfPackage("io.quorate.tests.junit")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.junit..", "net.jqwik..", "org.assertj..", "org.awaitility..", "ch.qos.logback..");

    /** Transfers and compactions have their own budgets. The other exceptions are the slowest rates that a timeout allows for. */
    @ArchTest
    static final ArchRule backgroundRatesAreRowsOfOneTable = fields().that()
            .areStatic()
            .and()
            .haveNameMatching(".*(?<!NANOS)_PER_SECOND")
            .should()
            .beDeclaredInClassesThat()
            .haveNameMatching(
                    ".*\\.(Transfer(Budget|Limits)|CompactionPace|S3ArchiveStore|ShipWindow|GrpcChunkNodes)|io\\.quorate\\.(cli|bench|tests)\\..*");

    @ArchTest
    static final ArchRule backgroundRatesAndTheirLimiterKnowNoClockOrThread = noClasses()
            .that()
            .belongToAnyOf(BackgroundRead.class, RateLimiter.class)
            .should()
            .dependOnClassesThat(
                    belongToAnyOf(System.class, Thread.class).or(resideInAPackage("java.util.concurrent..")));

    /** The classes besides the owner's package only report the heap. */
    @ArchTest
    static final ArchRule onlyTheOwnerOfTheHeapAsksForItsSize = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorate.wal.resource")
            .and()
            .haveNameNotMatching("io\\.quorate\\.server\\.(metrics\\.HeapMetrics|support\\.RuntimeSupport)")
            .should(Accesses.where(DescribedPredicate.<JavaAccess<?>>describe(
                    "asks for the size of the heap", access -> isOfJdk(access, "maxMemory"))));

    @ArchTest
    static void aForbiddenAccessIsFound(JavaClasses classes) {
        assertThat(nothingForcesAGarbageCollection
                        .evaluate(new ClassFileImporter().importClasses(Planted.class))
                        .getFailureReport()
                        .getDetails())
                .hasSize(2);
    }

    private static final class Planted {
        Runnable collect() {
            System.gc();
            return Runtime.getRuntime()::gc;
        }
    }

    @ArchTest
    static final ArchRule nothingForcesAGarbageCollection = noClasses()
            .should(Accesses.where(DescribedPredicate.<JavaAccess<?>>describe(
                    "forces a collection", access -> isOfJdk(access, "gc"))));

    private static boolean isOfJdk(JavaAccess<?> access, String member) {
        return access.getName().equals(member)
                && access.getTargetOwner().getPackageName().startsWith("java.");
    }

    /** An executor drops periodic work at the first error, without a word. */
    @ArchTest
    static final ArchRule periodicWorkOutlivesItsErrors = noClasses()
            .that()
            .resideInAPackage("io.quorate.statemachine..")
            .and()
            .areNotAssignableTo(PeriodicWork.class)
            .should(Accesses.where(DescribedPredicate.describe(
                    "schedules periodic work",
                    access -> access.getTargetOwner().isEquivalentTo(ScheduledExecutorService.class)
                            && access.getName().matches("scheduleWithFixedDelay|scheduleAtFixedRate"))));

    @ArchTest
    static final ArchRule logbackIsConfiguredInTheCommandLineOnly = classes()
            .that()
            .resideOutsideOfPackages("io.quorate.cli..", "io.quorate.bench..")
            .should()
            .onlyDependOnClassesThat()
            .resideOutsideOfPackage("ch.qos.logback..");

    /** A mistyped field of a JSON tree reads as zero, while a mistyped component of a record does not compile. */
    @ArchTest
    static final ArchRule commandsTheServerAndFailoverReadNoJsonFieldByName = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.quorate.cli..", "io.quorate.bench..", "io.quorate.server..", "io.quorate.failover..")
            .should(
                    Accesses.where(
                            DescribedPredicate.<JavaAccess<?>>describe(
                                    "reads a field of a JSON tree",
                                    access -> access.getTargetOwner().isAssignableTo(TreeNode.class)
                                            && access.getName()
                                                    .matches(
                                                            "path|get|at|has|hasNonNull|optional|required.*|find.*|field.*|propert.*"))));
}
