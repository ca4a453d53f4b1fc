package io.quorate.tables;

/** Sealed pages were merged outside a replica. A {@link TableClient} then has a replica run the merge. */
final class SealedPageException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    SealedPageException() {
        super("only a replica can merge sealed pages; pass Page::merge to queryAll, and call that query on the route");
    }
}
