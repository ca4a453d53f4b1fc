package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.ArchTest;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.cluster.rpc.AdminClient;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.wal.engine.ThreadOwner;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Set;
import java.util.Timer;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.BaseStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that library code takes its threads and admin clients from their owners. {@code ArchitectureTest} runs these rules. */
class OwnershipRulesTest {
    private static final int MAX_FILES_THAT_MAKE_THREADS = 15;

    /**
     * Netty's event loops and Jetty's pools stop with the classes that make them. An archive store is never closed, so the timer of {@code
     * S3Clients} ends when it is idle. {@code OwnStateStore} also runs without a node, and saves on a thread that no interrupt reaches. The
     * two pools start no thread, and pass their tasks to an owner's pool. {@code DaemonThreads} serves commands and benchmarks, and {@code TaskThreads} runs occasional
     * tasks.
     */
    private static final Set<String> MAKE_THREADS = Set.of(
            "ThreadOwner",
            "DaemonThreads",
            "TaskThreads",
            "OwnStateStore",
            "SharedServerPool",
            "FairPool",
            "ClientThreads",
            "FrameThreads",
            "NodeHttpServer",
            "S3Clients");

    private static Set<String> libraryFilesWith(JavaClasses classes, Predicate<JavaCodeUnitAccess<?>> chosen) {
        return classes.stream()
                .filter(type -> !type.getName().matches("io\\.quorate\\.(cli|bench|tests)\\..*"))
                .filter(type -> accessesOf(type).anyMatch(chosen))
                .map(OwnershipRulesTest::fileOf)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Stream<JavaCodeUnitAccess<?>> accessesOf(JavaClass type) {
        return type.getCodeUnitAccessesFromSelf().stream();
    }

    private static String fileOf(JavaClass type) {
        return type.getEnclosingClass().map(OwnershipRulesTest::fileOf).orElse(type.getSimpleName());
    }

    private static boolean constructs(JavaCodeUnitAccess<?> access) {
        return access.getName().equals("<init>");
    }

    /** A subclass is found by the call of its superclass's constructor. The pools of Netty and Jetty are known by their names. */
    private static boolean makesThreads(JavaCodeUnitAccess<?> access) {
        JavaClass target = access.getTargetOwner();
        if (constructs(access)) {
            return !target.getName().startsWith("io.quorate.")
                    && (target.getName()
                                    .matches(".*(EventLoopGroup|ThreadPool|ThreadFactory(Builder)?|ExecutorScheduler)")
                            || Stream.of(Thread.class, Timer.class, ExecutorService.class)
                                    .anyMatch(target::isAssignableTo));
        }
        return target.isEquivalentTo(DaemonThreads.class)
                || target.isEquivalentTo(Executors.class) && access.getName().matches("new.*|.*ThreadFactory")
                || access.getName().equals("newEventLoopGroup")
                || target.isEquivalentTo(Thread.class)
                        && access.getName().matches("ofPlatform|ofVirtual|startVirtualThread");
    }

    private static boolean usesCommonPool(JavaCodeUnitAccess<?> access) {
        JavaClass target = access.getTargetOwner();
        if (target.isAssignableTo(CompletionStage.class)) {
            return access.getName().matches(".*Async|delayedExecutor")
                    && access.getTarget().getRawParameterTypes().stream()
                            .noneMatch(type -> type.isEquivalentTo(Executor.class));
        }
        return target.isEquivalentTo(HttpClient.class) && access.getName().equals("sendAsync")
                || access.getName().matches("commonPool|parallelStream")
                || target.isAssignableTo(BaseStream.class) && access.getName().equals("parallel");
    }

    @ArchTest
    static void theLibraryLeavesTheCommonPoolToTheProgram(JavaClasses classes) {
        assertThat(libraryFilesWith(classes, OwnershipRulesTest::usesCommonPool))
                .as("name an executor, such as one of TaskThreads")
                .isEmpty();
    }

    @ArchTest
    static void fewLibraryFilesMakeThreads(JavaClasses classes) {
        assertThat(libraryFilesWith(classes, OwnershipRulesTest::makesThreads))
                .as("take threads from a ThreadOwner, such as ModuleContext.threads()")
                .containsExactlyInAnyOrderElementsOf(MAKE_THREADS)
                .hasSizeLessThanOrEqualTo(MAX_FILES_THAT_MAKE_THREADS);
    }

    /** Otherwise a new owner would be a way to make threads that no node knows. */
    @ArchTest
    static void onlyNodesHostsServersAndClientsHaveAnOwnerOfTheirOwn(JavaClasses classes) {
        assertThat(libraryFilesWith(
                        classes,
                        access -> constructs(access) && access.getTargetOwner().isEquivalentTo(ThreadOwner.class)))
                .as("take a child of the node's ThreadOwner")
                .containsOnly(
                        "ThreadOwner",
                        "QuorateNode",
                        "NodeExecutors",
                        "QuorateServer",
                        "QuorateClient",
                        "ClientThreads",
                        "AdminClient",
                        "UdpMembership",
                        // It keeps a released signature, which no node uses.
                        "EngineContext");
    }

    @ArchTest
    static void nodesTakeAdminClientsFromTheirConnector(JavaClasses classes) {
        assertThat(libraryFilesWith(classes, OwnershipRulesTest::buildsAdminClient))
                .as("use ModuleContext.connector() or NodeModules.admin")
                .containsOnly("AdminClient", "ClusterCalls", "ClusterAdmin", "AdminConnector", "NodeModules");
    }

    private static boolean buildsAdminClient(JavaCodeUnitAccess<?> access) {
        JavaClass target = access.getTargetOwner();
        return constructs(access)
                ? Stream.of(AdminClient.class, ClusterCalls.class, ClusterAdmin.class)
                        .anyMatch(target::isEquivalentTo)
                : target.isEquivalentTo(ClusterAdmin.class) && access.getName().equals("of");
    }

    private static final class Planted {
        static List<Object> makeThreads() {
            Function<Runnable, Thread> reference = Thread::new;
            return List.of(
                    reference,
                    new Timer(),
                    Executors.newCachedThreadPool(),
                    DaemonThreads.named("x"),
                    new ForkJoinPool(),
                    Thread.ofVirtual());
        }

        static List<Object> runTasks(Runnable task, Executor own) {
            return List.of(
                    CompletableFuture.runAsync(task, own).thenRunAsync(task),
                    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS),
                    List.of(task).parallelStream());
        }
    }

    @Test
    void eachUseOfTheCommonPoolIsFound() {
        JavaClass planted = new ClassFileImporter().importClass(Planted.class);

        assertThat(accessesOf(planted)
                        .filter(OwnershipRulesTest::usesCommonPool)
                        .map(JavaCodeUnitAccess::getName))
                .containsExactlyInAnyOrder("thenRunAsync", "delayedExecutor", "parallelStream");
    }

    @Test
    void eachWayToMakeAThreadIsFound() {
        JavaClass planted = new ClassFileImporter().importClass(Planted.class);

        assertThat(accessesOf(planted)
                        .filter(OwnershipRulesTest::makesThreads)
                        .map(access -> access.getTargetOwner().getSimpleName()))
                .containsExactlyInAnyOrder("Thread", "Thread", "Timer", "Executors", "DaemonThreads", "ForkJoinPool");
    }
}
