package io.quorate.cli.command;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.EngineOptions;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.demo.FailoverDemo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The demonstration of automatic failover. */
@Command(
        name = "failover",
        description = {
            "Shows a cluster that heals itself, with real processes on this machine.",
            "",
            "Starts three voters and a spare, enables failover, and kills the leader with -9 under load. It then only watches while the"
                    + " spare takes the dead node's place. Exits with 0 only if three voters hold every acknowledged entry again."
        },
        footer = {"  quorate demo failover", "  quorate demo failover --consensus paxos --json"})
final class DemoFailoverCommand implements Callable<Integer> {
    @Mixin
    private Output output;

    @Mixin
    private DemoPlace place;

    @Mixin
    private EngineOptions engine;

    @Mixin
    private DemoTimeout timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        place.check();
        if (engine.consensus().isMultiMaster()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--consensus: a gossip shard has no leader to kill; use raft or paxos");
        }
        FailoverDemo.Result result = place.run(new FailoverDemo(engine.consensus(), timeout.watch(output)));
        output.print(result, text(result));
        return (result.equal() ? ExitCode.OK : ExitCode.FAILED).status();
    }

    private static String text(FailoverDemo.Result result) {
        List<String> lines = new ArrayList<>();
        lines.add("killed         " + result.killed().node() + ", after "
                + result.killed().acknowledged() + " entries");
        lines.add("replaced       " + result.restoredMillis() + " ms later");
        lines.add("acknowledged   " + result.acknowledged() + " of " + result.sent() + " entries");
        lines.add("longest gap    " + result.longestGapMillis() + " ms");
        result.voters()
                .forEach(voter -> lines.add("voter " + voter.node() + "       holds " + voter.found() + " of them"));
        if (result.directory() != null) {
            lines.add("kept in        " + result.directory());
        }
        lines.add(result.equal() ? "full redundancy, all equal" : "NOT EQUAL: a bug; --keep leaves the nodes' logs");
        return String.join("\n", lines);
    }
}
