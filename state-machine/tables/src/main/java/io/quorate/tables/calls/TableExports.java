package io.quorate.tables.calls;

import io.quorate.statemachine.route.MessageSender.ExportRequests;
import io.quorate.tables.codec.CodecException;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.Bytes;
import java.util.UUID;

/** Lets an export read the catalog, the rows and the messages of a snapshot. */
final class TableExports implements ExportRequests {
    @Override
    public boolean isExportQuery(Bytes query) {
        try {
            return Messages.decode(query)
                    .map(TableExports::readsMessages)
                    .orElseGet(() -> query.startsWith(Reserved.MARK) && readsRows(Reserved.decode(query)));
        } catch (CodecException malformed) {
            return false;
        }
    }

    private static boolean readsMessages(Messages.Request request) {
        return request instanceof Messages.ReadLedger
                || request instanceof Messages.Collect(var cursors) && cursors.size() == 1;
    }

    private static boolean readsRows(Reserved request) {
        return request instanceof Reserved.Describe || request instanceof Reserved.ReadRows;
    }

    @Override
    public Bytes hold(UUID id, long millis) {
        return (millis == 0 ? new Messages.Release(id) : new Messages.Hold(id, millis)).encode();
    }
}
