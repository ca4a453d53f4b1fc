package io.quorate.statemachine.cluster.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.StripedObjects.Listing;
import java.io.ByteArrayOutputStream;
import java.util.Base64;

/** The JSON form of binary data in the operations on striped objects and snapshots: base 64. */
public final class ObjectJson {
    private ObjectJson() {}

    /** Decodes the answer to {@code objects.list}. */
    public static Listing read(JsonNode answer) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        answer.path("objects").forEach(piece -> all.writeBytes(bytes(piece).toArray()));
        return Listing.decode(Bytes.wrap(all.toByteArray()));
    }

    public static String text(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toArray());
    }

    public static Bytes bytes(JsonNode text) {
        return Bytes.wrap(Base64.getDecoder().decode(text.asText()));
    }
}
