package io.quorate.bench.comparison.command;

import io.quorate.bench.command.BenchCommand;
import picocli.CommandLine.Command;

/** The {@code bench} of a clone. It takes the place of the distribution's, and adds the comparisons with other systems to it. */
@Command(
        name = "bench",
        subcommands = {BenchCompareCommand.class, BenchFiguresCommand.class, BenchYcsbCommand.class})
public final class BenchWithComparisons extends BenchCommand {}
