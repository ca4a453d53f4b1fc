package io.quorate.tables;

/** A handler has used something that the shard's version has dropped. All builds of that version agree on the message, so a result may have it. */
final class DroppedPartException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    DroppedPartException(Object part, int version) {
        super("version " + version + " has dropped " + part
                + ", so a handler must check version() before it uses that");
    }
}
