package io.quorate.failover.operations.kinds;

import io.quorate.failover.operations.RepairOptions;
import io.quorate.failover.operations.RepairReport;
import io.quorate.failover.procedure.OperationStatus.Result;
import io.quorate.failover.procedure.Procedure;
import io.quorate.failover.procedure.ProcedureKind;
import io.quorate.failover.procedure.Submission;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Runs a {@link RepairProcedure}. It takes no lock and waits for none, because any other operation may need it to go on. */
public final class RepairKind implements ProcedureKind<RepairOptions> {
    private static Result result(RepairReport report) {
        List<String> problems = new ArrayList<>(report.problems());
        report.repairs().stream()
                .filter(repair -> !repair.repaired())
                .forEach(repair -> problems.add(repair.subject() + ": " + repair.detail()));
        String subjects =
                report.repairs().stream().map(RepairReport.Repair::subject).collect(Collectors.joining(", "));
        return Reported.result(
                subjects.isEmpty() ? "nothing needs a repair" : "repaired " + subjects, problems, report);
    }

    @Override
    public String name() {
        return RepairOptions.KIND;
    }

    @Override
    public Class<RepairOptions> arguments() {
        return RepairOptions.class;
    }

    @Override
    public String subject(RepairOptions options) {
        return options.shard().map(shard -> "shard " + shard).orElse("all shards")
                + options.node().map(node -> " on " + node).orElse("")
                + (options.scrub() ? " with a scrub" : "");
    }

    @Override
    public List<String> locks(RepairOptions options) {
        return List.of();
    }

    @Override
    public boolean isRepetition(RepairOptions running, RepairOptions wanted) {
        return running.equals(wanted);
    }

    @Override
    public Procedure<Result> open(RepairOptions options, Submission request, Connections connections) {
        return new Reported<>(
                new RepairProcedure(connections.here(), options, false, connections.memo(), connections::progress),
                "looking for what needs a repair",
                RepairKind::result);
    }
}
