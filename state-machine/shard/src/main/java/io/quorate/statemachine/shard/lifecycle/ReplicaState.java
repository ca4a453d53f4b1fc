package io.quorate.statemachine.shard.lifecycle;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of one replica on its node, and the transition table: {@link #allows} has each event's condition, and {@link #after} its
 * effect. Pure; {@link ShardLives} does the work that the events stand for.
 *
 * @param marks each with its detail: a reason for an operator, or an id
 */
record ReplicaState(Stage stage, Run run, Map<Mark, String> marks) {
    static final ReplicaState ABSENT = stored(Stage.ABSENT);

    /** The durable part: the {@link ShardFile.State} of the same name, or no file. */
    enum Stage {
        ABSENT,
        PRELOADING,
        CREATING,
        OPEN,
        REMOVING,
        REMOVED
    }

    /** What uses the replica's files. An engine may close a group by itself, so only {@code CLOSED} is certain. */
    enum Run {
        CLOSED,
        OPENING,
        SERVING,
        IDLE,
        REBUILDING
    }

    enum Mark {
        /** It stays closed until it is rebuilt or removed. */
        QUARANTINED,
        /** It is being set aside, and never opens again. */
        LEAVING,
        /** Damage was found after the start. It goes on serving, since its running state may be the best copy. */
        DAMAGED,
        /** That damage is in a checkpoint. A leader with a damaged log must still send its checkpoint. */
        DAMAGED_CHECKPOINT,
        /** A file of the open store is damaged. A scrub does not read all of those, so it cannot clear this. */
        DAMAGED_STORE,
        /** The set-aside copy with this id has all that the quarantined replica has. */
        COPIED,
        /** It has had a copy since the start, so one that an operator discards is not made again. */
        HAD_COPY,
        /** It has stayed closed since the release with this id read it, so a proof for what was read still covers it. */
        RELEASING
    }

    enum Event {
        PRELOAD,
        CREATE,
        CREATED,
        /** The cluster describes stored data whose shard file is damaged or gone. */
        ADOPT,
        OPEN,
        OPENED,
        /** An opening or a rebuild has failed. */
        FAILED,
        CLOSED,
        REST,
        WAKE,
        QUARANTINE,
        FOUND_DAMAGE,
        FOUND_IN_CHECKPOINT,
        FOUND_IN_STORE,
        /** A scrub has found nothing. */
        FOUND_INTACT,
        /** Opening it again has read all its files. */
        REOPENED,
        COPIED,
        COPY_SEEN,
        REBUILD,
        COPY_OUTDATED,
        REBUILT,
        LEAVE,
        LEAVE_FAILED,
        RELEASE,
        END_RELEASE,
        /** It passes the gate, with a warrant. */
        REMOVE,
        DELETE,
        DELETED,
        /** A removal, or what the peer promised before it, is recorded for a replica without data. */
        TOMBSTONE,
        /** A later generation takes the shard's file. */
        FORGET
    }

    ReplicaState {
        marks = Map.copyOf(marks);
    }

    /** Returns the state in which a start finds a replica. */
    static ReplicaState stored(Stage stage) {
        return new ReplicaState(stage, Run.CLOSED, Map.of());
    }

    boolean allows(Event event) {
        boolean closed = run == Run.CLOSED;
        return switch (event) {
            case PRELOAD, ADOPT -> stage == Stage.ABSENT;
            case CREATE -> stage != Stage.OPEN && stage != Stage.REMOVING && !mustBeKept();
            case CREATED, FOUND_DAMAGE, FOUND_IN_CHECKPOINT, FOUND_IN_STORE, FOUND_INTACT -> isStored();
            case OPEN -> isStored() && closed && !mustBeKept();
            case OPENED -> run == Run.OPENING;
            case FAILED -> isBusy();
            case CLOSED -> stage != Stage.ABSENT && !isBusy();
            case REST -> run == Run.SERVING;
            case WAKE -> run == Run.IDLE;
            case REOPENED -> run == Run.SERVING || run == Run.IDLE;
            case QUARANTINE -> isStored() && closed;
            case COPIED -> has(Mark.QUARANTINED) && closed;
            case COPY_SEEN -> has(Mark.QUARANTINED);
            case REBUILD -> isStored() && closed && has(Mark.QUARANTINED) && !has(Mark.LEAVING);
            case COPY_OUTDATED, REBUILT -> run == Run.REBUILDING;
            case LEAVE -> isStored() && !isBusy();
            case LEAVE_FAILED -> has(Mark.LEAVING);
            case RELEASE -> isStored() && closed && !mustBeKept();
            case END_RELEASE -> has(Mark.RELEASING);
            case REMOVE -> (isStored() || stage == Stage.PRELOADING) && closed;
            case DELETE -> stage == Stage.REMOVING;
            case DELETED -> stage == Stage.REMOVING && marks.isEmpty();
            case TOMBSTONE -> stage == Stage.ABSENT || stage == Stage.REMOVED;
            case FORGET -> stage == Stage.REMOVED;
        };
    }

    /**
     * Returns the next state.
     *
     * @param detail of the mark that the event sets, if it sets one
     * @throws IllegalStateException if this state does not allow the event
     */
    ReplicaState after(Event event, String detail) {
        if (!allows(event)) {
            throw new IllegalStateException(event + " is not allowed for a replica in " + this);
        }
        return switch (event) {
            case PRELOAD -> in(Stage.PRELOADING);
            case CREATE -> in(Stage.CREATING);
            case CREATED -> in(Stage.OPEN);
            case ADOPT -> in(Stage.OPEN).with(Mark.QUARANTINED, detail);
            case OPEN -> in(Run.OPENING).without(Mark.RELEASING);
            case OPENED, WAKE -> in(Run.SERVING);
            case FAILED, CLOSED -> in(Run.CLOSED);
            case REST -> in(Run.IDLE);
            case QUARANTINE -> with(Mark.QUARANTINED, detail);
            case FOUND_DAMAGE -> with(Mark.DAMAGED, detail);
            case FOUND_IN_CHECKPOINT -> with(Mark.DAMAGED, detail).with(Mark.DAMAGED_CHECKPOINT, "");
            case FOUND_IN_STORE -> has(Mark.DAMAGED_STORE) ? this : with(Mark.DAMAGED_STORE, detail);
            case FOUND_INTACT -> without(Mark.DAMAGED, Mark.DAMAGED_CHECKPOINT);
            case REOPENED -> without(Mark.DAMAGED, Mark.DAMAGED_CHECKPOINT, Mark.DAMAGED_STORE);
            case COPIED -> with(Mark.COPIED, detail);
            case COPY_SEEN -> with(Mark.HAD_COPY, "");
            case REBUILD -> in(Run.REBUILDING);
            case COPY_OUTDATED -> without(Mark.COPIED, Mark.HAD_COPY);
            case REBUILT, DELETE -> stored(stage);
            case LEAVE -> with(Mark.LEAVING, detail);
            case LEAVE_FAILED -> with(Mark.QUARANTINED, marks.get(Mark.LEAVING));
            case RELEASE -> with(Mark.RELEASING, detail);
            case END_RELEASE -> without(Mark.RELEASING);
            case REMOVE -> in(Stage.REMOVING);
            case DELETED, TOMBSTONE -> in(Stage.REMOVED);
            case FORGET -> ABSENT;
        };
    }

    /** Returns true if the replica has begun and is not being removed. */
    boolean isStored() {
        return stage == Stage.CREATING || stage == Stage.OPEN;
    }

    /** Returns true if the replica has passed the gate. */
    boolean isRemoved() {
        return stage == Stage.REMOVING || stage == Stage.REMOVED;
    }

    boolean has(Mark mark) {
        return marks.containsKey(mark);
    }

    /** Returns the detail of the first of these marks that the replica has. */
    Optional<String> detail(Mark... wanted) {
        return List.of(wanted).stream().filter(this::has).findFirst().map(marks::get);
    }

    /** Returns why the replica must neither be opened, nor be deleted without a copy. */
    Optional<String> reasonToKeep() {
        return detail(Mark.LEAVING, Mark.QUARANTINED);
    }

    Optional<String> reasonToRefill() {
        return reasonToKeep().or(this::damage);
    }

    /** Returns the damage that the node reports. */
    Optional<String> damage() {
        return detail(Mark.QUARANTINED, Mark.DAMAGED, Mark.DAMAGED_STORE);
    }

    boolean hasDamagedCheckpoints() {
        return has(Mark.DAMAGED_CHECKPOINT) || has(Mark.DAMAGED_STORE);
    }

    private boolean mustBeKept() {
        return has(Mark.LEAVING) || has(Mark.QUARANTINED);
    }

    private boolean isBusy() {
        return run == Run.OPENING || run == Run.REBUILDING;
    }

    private ReplicaState in(Stage next) {
        return new ReplicaState(next, run, marks);
    }

    private ReplicaState in(Run next) {
        return new ReplicaState(stage, next, marks);
    }

    private ReplicaState with(Mark mark, String detail) {
        Map<Mark, String> next = new EnumMap<>(Mark.class);
        next.putAll(marks);
        next.put(mark, detail);
        return new ReplicaState(stage, run, next);
    }

    private ReplicaState without(Mark... cleared) {
        Map<Mark, String> next = new EnumMap<>(Mark.class);
        next.putAll(marks);
        List.of(cleared).forEach(next::remove);
        return new ReplicaState(stage, run, next);
    }
}
