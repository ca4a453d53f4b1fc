package io.quorate.bench.command;

import io.quorate.bench.measure.BenchResult;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a benchmark, and prints its result as text or JSON. */
@Command(sortOptions = false)
public abstract class MeasuringCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    protected Output output;

    protected abstract BenchResult measure() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        BenchResult result = measure();
        output.print(result, result.text());
        result.whyUnfinished().ifPresent(output::note);
        return (result.whyUnfinished().isPresent() ? ExitCode.FAILED : ExitCode.OK).status();
    }

    /** Turns a constructor's objection to the options into a usage error. */
    protected final <T> T checked(String prefix, Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), prefix + e.getMessage(), e);
        }
    }
}
