package io.quorate.tests;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.junit.ArchTest;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.Warrant;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.io.DurableFiles;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks that every deletion of a replica's data needs a {@link Warrant}. Before you add a caller here, add its path and its evidence to
 * docs/internals/deletion.md. {@code ArchitectureTest} runs these rules.
 */
class DeletionRulesTest {

    private static final String LIFECYCLE = ShardHost.class.getPackageName();

    private static Set<String> callers(JavaClasses classes, Predicate<JavaCodeUnitAccess<?>> chosen) {
        return classes.stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .<JavaCodeUnitAccess<?>>mapMulti((unit, calls) -> {
                    // Each class would copy these sets into a new one for every question.
                    unit.getMethodCallsFromSelf().forEach(calls);
                    unit.getMethodReferencesFromSelf().forEach(calls);
                })
                .filter(chosen)
                .map(call -> nameOf(call.getOriginOwner()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> callers(JavaClasses classes, String owner, String method) {
        return callers(classes, call -> calls(call, owner, method));
    }

    private static boolean calls(JavaCodeUnitAccess<?> call, String owner, String method) {
        return call.getName().equals(method) && call.getTargetOwner().isAssignableTo(owner);
    }

    private static String nameOf(JavaClass type) {
        return type.getEnclosingClass().map(DeletionRulesTest::nameOf).orElse(type.getSimpleName());
    }

    @ArchTest
    static void onlyTheGateDeletesAReplica(JavaClasses classes) {
        assertThat(callers(classes, ConsensusEngine.class.getName(), "delete")).containsOnly("HostDirectory");
        assertThat(callers(classes, LIFECYCLE + ".HostDirectory", "delete")).containsOnly("ShardLives", "StoredShards");
        assertThat(classes.get(LIFECYCLE + ".ShardFile$State").getField("REMOVING").getAccessesToSelf().stream()
                        .map(access -> nameOf(access.getOriginOwner())))
                .as("the classes that may set or read the state in which a replica is deleted")
                .containsOnly("ShardFile", "ShardLives", "StoredShards", "HostDirectory");
    }

    @ArchTest
    static void oneClassChangesTheStateOfAReplica(JavaClasses classes) {
        String table = LIFECYCLE + ".ReplicaTable";
        assertThat(callers(classes, call -> calls(call, table, "send") || calls(call, table, "offer")))
                .containsOnly("ReplicaTable", "ShardLives");
        assertThat(callers(classes, table, "load")).containsOnly("StoredShards");
        for (String change : List.of("open", "close", "unlist")) {
            assertThat(callers(classes, LIFECYCLE + ".ServedReplicas", change))
                    .as(change)
                    .containsOnly("ShardLives");
        }
    }

    @ArchTest
    static void warrantsWithoutCheckedEvidenceHaveKnownSources(JavaClasses classes) {
        String warrant = Warrant.class.getName();
        assertThat(callers(classes, warrant, "ordered")).containsOnly("ShardHost", "SetAsideDirectory");
        assertThat(callers(classes, warrant, "handedOver"))
                .containsOnly("ReplicaOperations", "ReplicaRefill", "StaleReplicas");
        assertThat(callers(classes, warrant, "transferred")).containsOnly("ReplicaRecovery");
        for (String ground : List.of("empty", "merged", "replacedMetadata")) {
            assertThat(callers(classes, warrant, ground)).as(ground).containsOnly("ShardLives");
        }
    }

    @ArchTest
    static void onlyCommandsAndTheEmbeddingProgramGiveAnOperatorsWord(JavaClasses classes) {
        String host = ShardHost.class.getName();
        assertThat(callers(
                        classes,
                        call -> calls(call, SetAsideDirectory.class.getName(), "discard") && lacksWarrant(call)))
                .containsOnly("SalvageOperations", "SalvageSource");
        assertThat(callers(
                        classes,
                        call -> (calls(call, host, "remove") || calls(call, host, "delete")) && lacksWarrant(call)))
                .containsOnly("HostingOperations", "RatisShardHost");
    }

    private static boolean lacksWarrant(JavaCodeUnitAccess<?> call) {
        return call.getTarget().resolveMember().orElseThrow().getParameterTypes().stream()
                .flatMap(type -> type.getAllInvolvedRawTypes().stream())
                .noneMatch(type -> type.isEquivalentTo(Warrant.class));
    }

    /** Besides the two gates, these delete only scratch directories, and files of which a set-aside copy has links. */
    @ArchTest
    static void fewClassesThatKnowAReplicasDirectoriesDeleteTrees(JavaClasses classes) {
        Set<String> packages = Set.of(LIFECYCLE, Warrant.class.getPackageName());
        assertThat(callers(
                        classes,
                        call -> calls(call, DurableFiles.class.getName(), "deleteTree")
                                && packages.contains(call.getOriginOwner().getPackageName())))
                .containsOnly(
                        "HostDirectory",
                        "SetAsideDirectory",
                        "FirstState",
                        "MergedLogs",
                        "MultiMasterRebuild",
                        "PreloadTable",
                        "ReplicaCopy",
                        "CheckpointScrub",
                        "Scrubber",
                        "ReplicaRecovery",
                        "ShardLives");
    }
}
