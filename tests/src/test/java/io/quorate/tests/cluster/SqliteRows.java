package io.quorate.tests.cluster;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.own.OwnState;
import io.quorate.statemachine.own.StatefulApplication;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.sqlite.SQLiteConfig;

/** Inserts each entry into a SQLite table that has no unique key, so an entry that is applied twice shows. Any query returns all rows. */
public class SqliteRows implements StatefulApplication {
    public static final String NAME = "sqlite";

    /** The application throws after it has inserted this entry. */
    public static final String POISON = "poison";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public OwnState open(ShardId shard, Path directory) throws SQLException {
        Connection db = new SQLiteConfig().createConnection("jdbc:sqlite:" + directory.resolve("rows.db"));
        try (Statement sql = db.createStatement()) {
            sql.executeUpdate(
                    "PRAGMA synchronous=OFF; PRAGMA journal_mode=MEMORY; CREATE TABLE IF NOT EXISTS rows(text)");
        }
        return new Table(db, directory.resolve("rows.db"));
    }

    public static List<String> decode(Bytes answer) {
        return answer.utf8().lines().toList();
    }

    private record Table(Connection db, Path file) implements OwnState {
        @Override
        public ApplyResult apply(LogEntry entry, ApplyContext context) throws SQLException {
            try (PreparedStatement insert = db.prepareStatement("INSERT INTO rows VALUES(?)")) {
                insert.setString(1, entry.payload().utf8());
                insert.executeUpdate();
            }
            if (entry.payload().utf8().equals(POISON)) {
                throw new SQLException("poisoned");
            }
            return ApplyResult.OK;
        }

        @Override
        public Bytes query(Bytes query) throws SQLException {
            StringBuilder all = new StringBuilder();
            try (Statement sql = db.createStatement();
                    ResultSet rows = sql.executeQuery("SELECT text FROM rows ORDER BY rowid")) {
                while (rows.next()) {
                    all.append(rows.getString(1)).append('\n');
                }
            }
            return Bytes.utf8(all.toString());
        }

        @Override
        public Saver save(Path directory) throws IOException {
            Files.copy(file, directory.resolve(file.getFileName()));
            return Saver.DONE;
        }

        @Override
        public Optional<Bytes> digest() throws SQLException {
            return Optional.of(query(Bytes.EMPTY));
        }

        @Override
        public void close() throws SQLException {
            db.close();
        }
    }
}
