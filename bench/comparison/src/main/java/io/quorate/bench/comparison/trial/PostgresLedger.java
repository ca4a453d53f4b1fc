package io.quorate.bench.comparison.trial;

import io.quorate.bench.comparison.peer.PostgresServers;
import io.quorate.bench.comparison.trial.CallerLoad.Rounds;
import io.quorate.bench.load.ErrorCount;
import io.quorate.bench.workload.KeyDistribution;
import io.quorate.cli.ledger.LedgerRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/**
 * The ledger on PostgreSQL, with uniform keys. A transfer is one call of a stored procedure, which pgbench sends. It serves one comparison.
 *
 * <p>The servers are idle between the turns, but not suspended: a killed server would leave its suspended children behind.
 */
public final class PostgresLedger implements LedgerSystem {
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

    private final PostgresServers servers;
    private final LedgerPlan plan;
    private final Consumer<String> progress;
    private final long accounts;
    private final Map<Integer, Double> rates = new TreeMap<>();
    private final CallerWindows atBest = new CallerWindows();
    private final Map<CallerLoad, CallerWindows> callers = new EnumMap<>(CallerLoad.class);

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

    private record Measured(double perSecond, Histogram latencies) {}

    /** Takes ownership of the servers. */
    PostgresLedger(PostgresServers servers, LedgerPlan plan, Consumer<String> progress) {
        this.servers = servers;
        this.plan = plan;
        this.progress = progress;
        this.accounts = plan.stateBytes() / LedgerRules.ROW_BYTES;
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        fill();
        progress.accept("warming up");
        load(WARM_UP_CLIENTS, plan.warmupMillis());
        for (int clients : CLIENTS) {
            rates.put(clients, load(clients, plan.windowMillis()).perSecond());
            progress.accept(
                    CompareConditions.text("trying %d clients: %,.0f transfers/s", clients, rates.get(clients)));
        }
    }

    private int bestClients() {
        return Collections.max(rates.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    @Override
    public void measureRound(KeyDistribution distribution) throws IOException, InterruptedException {
        if (distribution != KeyDistribution.UNIFORM) {
            throw new IllegalArgumentException("PostgreSQL runs only uniform keys, not " + distribution);
        }
        measureRound(distribution.toString(), bestClients(), atBest);
    }

    @Override
    public void warmUp(CallerLoad load) {
        // Every load calls the same procedure, and the full load has filled the buffers.
    }

    @Override
    public void measureRound(CallerLoad load) throws IOException, InterruptedException {
        measureRound(
                load.callers() + " at a time", load.callers(), callers.computeIfAbsent(load, _ -> new CallerWindows()));
    }

    private void measureRound(String title, int clients, CallerWindows windows)
            throws IOException, InterruptedException {
        load(clients, plan.leadInMillis());
        Measured window = load(clients, plan.windowMillis());
        progress.accept(title + ", " + windows.add(window.perSecond(), window.latencies(), plan.rounds()));
    }

    @Override
    public Outcome finish() throws IOException, InterruptedException {
        DiskUse disk = new DiskUse(
                DiskUse.bytesBelow(servers.primary().resolve("base")), DiskUse.bytesBelow(servers.primary()));
        long start = System.nanoTime();
        servers.sql("checkpoint");
        double checkpointSeconds = (System.nanoTime() - start) / 1e9;
        Result result = new Result(
                rates, bestClients(), atBest.total(), CallerWindows.totals(callers), disk, checkpointSeconds, check());
        return new Outcome(List.of(), Map.of(), Optional.of(result));
    }

    /** A failed transfer makes pgbench fail, and with it the turn. */
    @Override
    public List<ErrorCount> takeErrors() {
        return List.of();
    }

    @Override
    public void close() {
        try {
            servers.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot stop PostgreSQL", e);
        }
    }

    private void fill() throws IOException, InterruptedException {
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

    /** Runs transfers for whole seconds. */
    private Measured load(int clients, long millis) throws IOException, InterruptedException {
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
        return new Measured(Double.parseDouble(rate.group(1)), takeLatencies());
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

    private String check() throws IOException, InterruptedException {
        progress.accept("checking the sum");
        String expected = accounts + " accounts with a sum of " + accounts * LedgerRules.OPENING_BALANCE;
        String found = servers.sql("select count(*) || ' accounts with a sum of ' || sum(balance) from accounts");
        if (!found.equals(expected)) {
            throw new IOException("the ledger has " + found + ", but should have " + expected);
        }
        return found;
    }
}
