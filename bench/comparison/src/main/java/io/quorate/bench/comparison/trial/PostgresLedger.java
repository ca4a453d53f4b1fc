package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.PostgresServers;
import io.quorate.bench.comparison.trial.CallerLoad.Rounds;
import io.quorate.bench.comparison.trial.CallerLoad.Window;
import io.quorate.bench.measure.LatencySummary;
import io.quorate.cli.ledger.LedgerRules;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/** Measures the ledger on PostgreSQL with uniform keys. A transfer is one call of a stored procedure, which pgbench sends. */
public record PostgresLedger(PostgresServers servers, LedgerPlan plan, Consumer<String> progress) {
    private static final List<Integer> CLIENTS = List.of(16, 32, 64, 128, 256);
    private static final int WARM_UP_CLIENTS = 64;
    /** The time of pgbench includes connecting, although its rate does not. */
    private static final int CONNECTIONS_PER_SECOND = 100;

    private static final Pattern RATE = Pattern.compile("^tps = ([\\d.]+)", Pattern.MULTILINE);
    /** It locks the lower account first, so that transfers cannot deadlock. */
    private static final String TRANSFER = """
            create procedure transfer(a bigint, b bigint, amount int) language plpgsql as $$ begin
                update accounts set balance = balance - sign(b - a)::int * amount where number = least(a, b);
                update accounts set balance = balance + sign(b - a)::int * amount where number = greatest(a, b);
            end $$""";

    /**
     * The outcome, if the sum was right.
     *
     * @param perSecondByClients the short windows that chose the number of clients
     * @param checkpointSeconds the time that the primary took after the rounds to write the pages that the load had changed
     */
    public record Result(
            Map<Integer, Double> perSecondByClients,
            int clients,
            Rounds atBest,
            Map<CallerLoad, Rounds> callers,
            DiskUse peakDisk,
            double checkpointSeconds,
            String checked) {}

    public Result run() throws IOException, InterruptedException {
        long accounts = plan.stateBytes() / LedgerRules.ROW_BYTES;
        fill(accounts);
        progress.accept("warming up");
        load(WARM_UP_CLIENTS, plan.warmupMillis(), new Histogram(3));
        Map<Integer, Double> rates = new TreeMap<>();
        for (int clients : CLIENTS) {
            rates.put(
                    clients,
                    load(clients, plan.windowMillis(), new Histogram(3)).perSecond());
        }
        int best =
                Collections.max(rates.entrySet(), Map.Entry.comparingByValue()).getKey();
        Rounds rounds = rounds(best);
        Map<CallerLoad, Rounds> callers = new EnumMap<>(CallerLoad.class);
        for (CallerLoad load : plan.callerLoads()) {
            callers.put(load, rounds(load.callers()));
        }
        DiskUse disk = new DiskUse(
                DiskUse.bytesBelow(servers.primary().resolve("base")), DiskUse.bytesBelow(servers.primary()));
        long start = System.nanoTime();
        servers.sql("checkpoint");
        return new Result(rates, best, rounds, callers, disk, (System.nanoTime() - start) / 1e9, check(accounts));
    }

    private Rounds rounds(int clients) throws IOException, InterruptedException {
        Histogram latencies = new Histogram(3);
        List<Window> rounds = new ArrayList<>();
        for (int round = 0; round < plan.rounds(); round++) {
            rounds.add(load(clients, plan.windowMillis(), latencies));
        }
        return Rounds.of(rounds, latencies);
    }

    private void fill(long accounts) throws IOException, InterruptedException {
        progress.accept("filling the ledger");
        servers.startPrimary(plan.memoryBytes());
        servers.sql(
                "create table accounts (number bigint not null, balance bigint not null, padding bytea not null) with (fillfactor = 90)",
                "insert into accounts select n, " + LedgerRules.OPENING_BALANCE
                        + ", substring(decode(repeat(md5(n::text), 16), 'hex') for "
                        + (LedgerRules.ROW_BYTES - Long.BYTES) + ") from generate_series(0, " + (accounts - 1) + ") n",
                "alter table accounts add primary key (number)",
                TRANSFER,
                "vacuum analyze accounts");
        servers.startStandbys();
        servers.write("transfer.sql", CompareConditions.text("""
                \\set a random(0, %1$d - 1)
                \\set b (:a + random(1, %1$d - 1)) %% %1$d
                \\set amount random(1, 100)
                call transfer(:a, :b, :amount)""", accounts));
    }

    /** Runs transfers for whole seconds, and adds their latencies to {@code total}. */
    private Window load(int clients, long millis, Histogram total) throws IOException, InterruptedException {
        String output = servers.run(
                "pgbench",
                "--no-vacuum",
                "--protocol=prepared",
                "--file=transfer.sql",
                "--client=" + clients,
                "--time=" + (Math.max(1, millis / 1000) + clients / CONNECTIONS_PER_SECOND),
                "--log",
                "--log-prefix=latencies");
        Matcher rate = RATE.matcher(output);
        if (!rate.find()) {
            throw new IOException("pgbench gave no rate: " + output);
        }
        Histogram latencies = takeLatencies();
        total.add(latencies);
        Window window = new Window(
                Double.parseDouble(rate.group(1)), LatencySummary.of(latencies).p99Millis());
        progress.accept(CompareConditions.text(
                "%d clients: %,.0f transfers/s, p99 %.1f ms", clients, window.perSecond(), window.p99Millis()));
        return window;
    }

    /** Reads and deletes the log of pgbench, whose third column is a transfer's time in microseconds. */
    private Histogram takeLatencies() throws IOException {
        Histogram nanos = new Histogram(3);
        try (DirectoryStream<Path> logs =
                Files.newDirectoryStream(servers.primary().getParent(), "latencies.*")) {
            for (Path log : logs) {
                Files.readAllLines(log).forEach(line -> nanos.recordValue(1000 * Long.parseLong(line.split(" ")[2])));
                Files.delete(log);
            }
        }
        return nanos;
    }

    private String check(long accounts) throws IOException, InterruptedException {
        String expected = accounts + " accounts with a sum of " + accounts * LedgerRules.OPENING_BALANCE;
        String found = servers.sql("select count(*) || ' accounts with a sum of ' || sum(balance) from accounts");
        if (!found.equals(expected)) {
            throw new IOException("the ledger has " + found + ", but should have " + expected);
        }
        return found;
    }
}
