package io.quorate.tables;

import io.quorate.tables.CursorCipher.Part;
import io.quorate.wal.log.Bytes;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The keys and rules for the pages of one request. {@link CursorKeys} makes it, and no key is read until a page needs one. */
interface CursorSeal {
    /** Is bound while a replica runs a handler or a merge, because {@link Page#merge} has no argument for it. */
    ScopedValue<CursorSeal> CURRENT = ScopedValue.newInstance();

    /** Returns the key for a new page, or empty if pages stay plain. */
    Optional<Bytes> sealingKey();

    /**
     * Returns the keys that may have sealed a cursor, the most likely first.
     *
     * @throws Refusal if they are not known yet
     */
    Stream<Bytes> openingKeys();

    /** Returns false if a plain cursor counts as forged. Its sender could otherwise search for hidden keys with it. */
    boolean acceptsPlain();

    /** @throws Refusal unless the bytes are of a page of this application and cluster */
    default Bytes open(Part part, Bytes bytes) {
        if (CursorCipher.isSealed(bytes)) {
            return openingKeys()
                    .flatMap(key -> CursorCipher.open(key, part, bytes).stream())
                    .findFirst()
                    .orElseThrow(Cursors::foreign);
        } else if (!acceptsPlain()) {
            throw Cursors.foreign();
        }
        return bytes;
    }

    default <T> T around(Supplier<T> code) {
        return ScopedValue.where(CURRENT, this).call(code::get);
    }
}
