package io.quorate.tables.calls;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.Reserved;
import io.quorate.wal.log.Bytes;

/** Lets an export read the catalog, the rows and the messages of a snapshot. */
final class TableExports {
    private TableExports() {}

    static boolean isExportQuery(Bytes query) {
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
}
