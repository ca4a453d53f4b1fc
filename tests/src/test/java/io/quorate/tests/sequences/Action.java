package io.quorate.tests.sequences;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A command of the operator, or a fault.
 *
 * @param feature the action is drawn only in seeds that have this feature
 * @param weight its share of the draws while it is possible; an action that is seldom possible needs a high one
 * @param choices returns each list of arguments with which it is possible now, as words, in a fixed order
 * @param effect carries it out, and tells the ledger of any loss that it permits
 */
record Action(
        String name,
        Feature feature,
        int weight,
        Function<World, Stream<String>> choices,
        BiConsumer<World, OperatorStep> effect) {
    List<OperatorStep> possibleSteps(World world) {
        return choices.apply(world)
                .map(words -> OperatorStep.parse(name + " " + words))
                .toList();
    }

    static List<Action> all() {
        return Stream.of(
                        FaultActions.ALL,
                        FailoverActions.ALL,
                        BootstrapActions.ALL,
                        StripeActions.ALL,
                        RepairActions.ALL,
                        ClusterActions.ALL,
                        RebalanceActions.ALL,
                        StandbyActions.ALL,
                        ArchiveActions.ALL,
                        SiteLossActions.ALL,
                        HandOverActions.ALL,
                        StateActions.ALL,
                        TableActions.ALL,
                        BackupActions.ALL,
                        BankActions.ALL,
                        BankBackupActions.ALL,
                        BankStandbyActions.ALL)
                .flatMap(List::stream)
                .toList();
    }

    static Action named(String name) {
        return all().stream()
                .filter(action -> action.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no action '" + name + "', only "
                        + all().stream().map(Action::name).toList()));
    }
}
