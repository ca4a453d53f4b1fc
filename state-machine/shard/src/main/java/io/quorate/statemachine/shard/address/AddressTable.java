package io.quorate.statemachine.shard.address;

import io.quorate.statemachine.store.identity.DataDirectoryException;
import io.quorate.topology.PeerId;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The claims that one node has accepted, as it stores them and sends them to other nodes.
 *
 * <pre>
 * "QADR":4 version:1 own:claim others:list(claim) crc32c:4
 * claim = peer:text address:text version:8
 * </pre>
 */
record AddressTable(AddressClaim own, List<AddressClaim> others) {
    private static final int MAGIC = 0x51414452;
    private static final int VERSION = 1;

    AddressTable {
        others = List.copyOf(others);
    }

    Bytes encode() {
        Encoder out = new Encoder().u8(VERSION);
        own.writeTo(out);
        Bytes body = out.list(others, (to, claim) -> claim.writeTo(to)).toBytes();
        ByteBuffer framed = ByteBuffer.allocate(body.length() + 2 * Integer.BYTES);
        return Bytes.wrap(
                framed.putInt(MAGIC).put(body.buffer()).putInt(body.crc32c()).array());
    }

    /** @throws CorruptFormatException if the bytes are damaged or of another version */
    static AddressTable decode(Bytes bytes) {
        int end = bytes.length() - Integer.BYTES;
        if (end <= Integer.BYTES || bytes.intAt(0) != MAGIC) {
            throw new CorruptFormatException("it is not a table of addresses");
        }
        Bytes body = bytes.slice(Integer.BYTES, end - Integer.BYTES);
        if (body.crc32c() != bytes.intAt(end)) {
            throw new CorruptFormatException("its checksum is wrong");
        }
        return Decoder.decode("a table of addresses", body, in -> {
            in.version(VERSION);
            return new AddressTable(AddressClaim.readFrom(in), in.list(AddressClaim::readFrom));
        });
    }

    /** Reads the table of a peer; empty if it has stored none. */
    static Optional<AddressTable> read(Path file, PeerId self) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            AddressTable table = decode(Bytes.wrap(Files.readAllBytes(file)));
            if (!table.own.peer().equals(self)) {
                throw new CorruptFormatException("it belongs to " + table.own.peer() + ", not to " + self);
            }
            return Optional.of(table);
        } catch (CorruptFormatException e) {
            throw new DataDirectoryException(
                    DataDirectoryException.Problem.DAMAGED,
                    file + " cannot be read: " + e.getMessage()
                            + ". Delete it, and name a running node in 'seeds' if the other nodes have moved",
                    e);
        }
    }

    void write(Path file) throws IOException {
        DurableFiles.writeAtomically(file, encode().buffer());
    }
}
