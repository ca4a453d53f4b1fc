package io.quorate.cli.command.support;

import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.TypedAdmin;
import java.util.function.Function;
import picocli.CommandLine.Mixin;

/** What commands that call a cluster have in common. */
public abstract class OnCluster {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output output;

    protected ClusterOptions cluster() {
        return cluster;
    }

    protected Output output() {
        return output;
    }

    /** Runs admin calls, and shows their progress. */
    protected <T> T withAdmin(Function<ClusterAdmin, T> calls) {
        return cluster.admin(output::progress, calls);
    }

    protected <T> T ask(Function<TypedAdmin, T> calls) {
        return withAdmin(admin -> calls.apply(admin.typed()));
    }

    /** Prints the text or, with {@code --json}, the value. Ids and records have the form of the admin protocol. */
    protected void printResult(Object value, String text) {
        output.print(AdminJson.write(value), text);
    }
}
