package io.quorate.failover.operations.handover;

import io.quorate.failover.procedure.NextStep;
import io.quorate.failover.procedure.Procedure;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Turns {@link Work} into the steps of a procedure. It remembers only what remains of the present attempt. After a failure, and when the
 * caller switches between running and aborting, it begins again from what the cluster shows, as a new instance would. Not thread-safe.
 */
final class Script implements Procedure<HandOverReport> {
    private final Work forward;
    private final Work abort;
    private final Deque<Work> remaining = new ArrayDeque<>();
    private Work running = Work.NOTHING;
    /** Whether the present step has made a call, after which the time that it was given is out of date. */
    private boolean hasRead;

    Script(Supplier<Work> forward, Supplier<Work> abort) {
        this.forward = Work.read(forward);
        this.abort = Work.read(abort);
    }

    /** Returns one that is only ever aborted. */
    static Script undoing(Supplier<Work> abort) {
        return new Script(abort, abort);
    }

    @Override
    public NextStep<HandOverReport> next(long nowNanos) {
        return next(forward, nowNanos);
    }

    @Override
    public NextStep<HandOverReport> nextOfAbort(long nowNanos) {
        return next(abort, nowNanos);
    }

    private NextStep<HandOverReport> next(Work whole, long now) {
        if (running != whole || remaining.isEmpty()) {
            running = whole;
            remaining.clear();
            remaining.push(whole);
        }
        hasRead = false;
        while (true) {
            try {
                Optional<NextStep<HandOverReport>> step = advance(now);
                if (step.isPresent()) {
                    return step.get();
                }
            } catch (RuntimeException e) {
                recover(e);
            }
        }
    }

    /** Returns the first work if it is a step, and otherwise replaces it with what it stands for. */
    private Optional<NextStep<HandOverReport>> advance(long now) {
        Work work = remaining.pop();
        switch (work) {
            case Work.Change change -> {
                remaining.push(change);
                return Optional.of(new NextStep.Act<>(change.progress(), () -> make(change)));
            }
            case Work.Yield given -> {
                if (given.isOutcome()) {
                    remaining.push(given);
                }
                return Optional.of(given.step());
            }
            case Work.Timed timed -> {
                if (hasRead) {
                    remaining.push(timed);
                    return Optional.of(new NextStep.Wait<>("", 0));
                }
                remaining.push(timed.decision().apply(now));
            }
            case Work.Read read -> {
                hasRead = true;
                remaining.push(read.decision().get());
            }
            case Work.All all -> {
                for (int i = all.parts().size() - 1; i >= 0; i--) {
                    remaining.push(all.parts().get(i));
                }
            }
            case Work.Attempt attempt -> {
                remaining.push(attempt.recovery());
                remaining.push(attempt.body());
            }
            case Work.Recovery _ -> {}
        }
        return Optional.empty();
    }

    /** A change stays the next step until it is made, and is not made again after that. */
    private void make(Work.Change change) {
        if (remaining.peek() == change) {
            remaining.pop();
            try {
                change.call().run();
            } catch (RuntimeException e) {
                recover(e);
            }
        }
    }

    /** Continues with the innermost recovery for this failure, and throws the failure if there is none. */
    @Override
    public void recover(RuntimeException failure) {
        while (!remaining.isEmpty()) {
            if (remaining.pop() instanceof Work.Recovery recovery
                    && recovery.failure().isInstance(failure)) {
                remaining.push(Work.read(() -> recovery.decision().apply(failure)));
                return;
            }
        }
        throw failure;
    }
}
