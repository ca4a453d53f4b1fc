package io.quorate.failover.handover;

import io.quorate.failover.procedure.NextStep;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.service.AdminException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Carries work out in the caller's thread, by the real clock. The first failure that the work does not handle ends it. Blocking. */
final class ScriptLoop {
    private ScriptLoop() {}

    static HandOverReport run(Supplier<Work> work, Consumer<String> progress) {
        return ((NextStep.Done<HandOverReport>) lastStep(work, progress)).result();
    }

    static String abort(Supplier<Work> work, Consumer<String> progress) {
        return ((NextStep.Undone<HandOverReport>) lastStep(work, progress)).message();
    }

    private static NextStep<HandOverReport> lastStep(Supplier<Work> work, Consumer<String> progress) {
        Script script = new Script(work, work);
        while (true) {
            NextStep<HandOverReport> step = script.next(System.nanoTime());
            if (step instanceof NextStep.Act<HandOverReport> act) {
                report(act.progress(), progress);
                act.change().run();
            } else if (step instanceof NextStep.Wait<HandOverReport> wait) {
                report(wait.progress(), progress);
                try {
                    Attempts.rest(Duration.ofNanos(wait.nanos()), "the next step");
                } catch (AdminException interrupted) {
                    script.recover(interrupted);
                }
            } else {
                return step;
            }
        }
    }

    private static void report(String line, Consumer<String> progress) {
        if (!line.isEmpty()) {
            progress.accept(line);
        }
    }
}
