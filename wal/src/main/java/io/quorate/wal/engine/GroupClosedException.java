package io.quorate.wal.engine;

/** A group is asked for something that only an open one knows: it was removed from this node, or is being opened again. */
public final class GroupClosedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public GroupClosedException(String group) {
        super("group " + group + " is closed on this node: it has not finished opening, or is no longer served here");
    }
}
