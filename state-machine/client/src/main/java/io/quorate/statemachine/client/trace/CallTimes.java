package io.quorate.statemachine.client.trace;

import io.opentelemetry.api.trace.Span;
import io.quorate.statemachine.app.RequestObserver.MessageRun;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.TraceParent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The times at which one call has entered its stages on this node, by {@link System#nanoTime}. On a leader it is the tag of the call's record,
 * which is how the handler finds it. A record that comes from a log has no tag, so followers, standbys and replays report nothing.
 *
 * <p>It passes from thread to thread with the call. A deadline may read it while another thread writes, which can only misplace the last stage.
 */
public final class CallTimes implements CallTag {
    /** The stages that a kind of call passes. */
    public enum Path {
        PORT(Stage.ADMISSION, Stage.SHARD),
        QUERY(Stage.BARRIER, Stage.QUEUE, Stage.HANDLER),
        COMMAND(Stage.QUEUE, Stage.DISK, Stage.REPLICATION, Stage.APPLY, Stage.HANDLER, Stage.ANSWER);

        private final List<Stage> stages;

        Path(Stage... stages) {
            this.stages = List.of(stages);
        }
    }

    /** A stage with its bounds. */
    record Interval(Stage stage, long fromNanos, long toNanos) {}

    private final Path path;
    private final long id;
    private final long arrivalNanos;

    /** For each stage after the first, the nanoseconds from the arrival to its start, plus one; 0 until then. */
    private final long[] starts;

    private Optional<TraceParent> trace;
    private Optional<Span> span = Optional.empty();
    private List<MessageRun> messages = List.of();

    public CallTimes(Path path, CallTag sent, long arrivalNanos) {
        this.path = path;
        this.id = sent.id();
        this.trace = sent.trace();
        this.arrivalNanos = arrivalNanos;
        this.starts = new long[path.stages.size() - 1];
    }

    @Override
    public long id() {
        return id;
    }

    /** Returns the call's own span once that has begun, and else its caller's. */
    @Override
    public Optional<TraceParent> trace() {
        return trace;
    }

    /** Notes the start of a stage other than the first. The stages that the call has skipped take no time. */
    public void enter(Stage stage, long nanos) {
        starts[path.stages.indexOf(stage) - 1] = Math.max(0, nanos - arrivalNanos) + 1;
    }

    /** Notes a message's run. Only the applying thread calls this. */
    public void ran(MessageRun run) {
        if (messages.isEmpty()) {
            messages = new ArrayList<>();
        }
        messages.add(run);
    }

    /** Returns the noted runs. Call it only for an entry that has been applied. */
    public List<MessageRun> messages() {
        return messages;
    }

    /** Returns the times of one message of this entry. */
    public CallTimes of(MessageRun run) {
        CallTimes times = new CallTimes(path, new Sent(0, run.trace()), arrivalNanos);
        System.arraycopy(starts, 0, times.starts, 0, starts.length);
        times.enter(Stage.HANDLER, run.beganNanos());
        times.enter(Stage.ANSWER, run.endedNanos());
        return times;
    }

    void began(Span own, Optional<TraceParent> sampled) {
        span = Optional.of(own);
        trace = sampled;
    }

    Optional<Span> span() {
        return span;
    }

    long arrivalNanos() {
        return arrivalNanos;
    }

    /** Returns the stages up to the last that the call has entered. They cover the time from its arrival to the end, without a gap. */
    List<Interval> intervals(long endNanos) {
        List<Interval> intervals = new ArrayList<>();
        long toNanos = endNanos;
        for (int at = starts.length; at > 0; at--) {
            long start = starts[at - 1];
            if (start != 0 || !intervals.isEmpty()) {
                long fromNanos = start == 0 ? toNanos : arrivalNanos + Math.min(start - 1, toNanos - arrivalNanos);
                intervals.addFirst(new Interval(path.stages.get(at), fromNanos, toNanos));
                toNanos = fromNanos;
            }
        }
        intervals.addFirst(new Interval(path.stages.getFirst(), arrivalNanos, toNanos));
        return intervals;
    }
}
