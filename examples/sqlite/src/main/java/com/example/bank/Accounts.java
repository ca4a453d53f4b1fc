package com.example.bank;

import io.quorate.statemachine.app.ApplyContext;
import io.quorate.statemachine.own.OwnState;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.sqlite.SQLiteConfig;

/** Balances that never go below zero. A command is an account and an amount, such as {@code ann -5}; a query is an account. */
final class Accounts implements OwnState {
    private static final Pattern COMMAND = Pattern.compile("(\\S+) ([+-]?\\d{1,9})");

    private final Path file;
    private final Connection db;

    Accounts(Path file) throws SQLException {
        this.file = file;
        // Quorate's log makes writes durable. Without a WAL file, the database is whole after each statement.
        SQLiteConfig config = new SQLiteConfig();
        config.setSynchronous(SQLiteConfig.SynchronousMode.OFF);
        config.setJournalMode(SQLiteConfig.JournalMode.MEMORY);
        db = config.createConnection("jdbc:sqlite:" + file);
        try (Statement sql = db.createStatement()) {
            sql.execute("CREATE TABLE IF NOT EXISTS accounts(name TEXT PRIMARY KEY, balance INTEGER NOT NULL)");
        }
    }

    @Override
    public ApplyResult apply(LogEntry entry, ApplyContext context) throws SQLException {
        Matcher command = COMMAND.matcher(entry.payload().utf8());
        if (!command.matches()) {
            return ApplyResult.refusal("expected an account and an amount");
        }
        long balance = balance(command.group(1)) + Long.parseLong(command.group(2));
        if (balance < 0) {
            return ApplyResult.refusal("insufficient funds");
        }
        try (PreparedStatement update = db.prepareStatement("REPLACE INTO accounts VALUES(?, ?)")) {
            update.setString(1, command.group(1));
            update.setLong(2, balance);
            update.executeUpdate();
        }
        return ApplyResult.of(Bytes.utf8(Long.toString(balance)));
    }

    @Override
    public Bytes query(Bytes account) throws SQLException {
        return Bytes.utf8(Long.toString(balance(account.utf8())));
    }

    /** Is synchronized because concurrent queries share the connection. */
    private synchronized long balance(String account) throws SQLException {
        try (PreparedStatement select = db.prepareStatement("SELECT balance FROM accounts WHERE name = ?")) {
            select.setString(1, account);
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        }
    }

    @Override
    public Saver save(Path directory) throws IOException {
        Files.copy(file, directory.resolve(file.getFileName()));
        return Saver.DONE;
    }

    @Override
    public Optional<Bytes> digest() throws SQLException, NoSuchAlgorithmException {
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        try (Statement sql = db.createStatement();
                ResultSet rows = sql.executeQuery("SELECT name, balance FROM accounts ORDER BY name")) {
            while (rows.next()) {
                sha.update(Bytes.utf8(rows.getString(1) + " " + rows.getLong(2) + " ")
                        .buffer());
            }
        }
        return Optional.of(Bytes.wrap(sha.digest()));
    }

    @Override
    public void close() throws SQLException {
        db.close();
    }
}
