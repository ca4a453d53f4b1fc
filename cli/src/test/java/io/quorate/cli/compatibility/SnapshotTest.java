package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class SnapshotTest {
    private static Snapshot json(String text) {
        Snapshot snapshot = new Snapshot();
        snapshot.addJson("status", CommandReply.parse(text.replace('\'', '"')));
        return snapshot;
    }

    private static Snapshot metrics(String page) {
        Snapshot snapshot = new Snapshot();
        snapshot.addMetrics(page);
        return snapshot;
    }

    private static Snapshot command(String name, OptionSpec.Builder... options) {
        CommandSpec command = CommandSpec.create().name(name);
        List.of(options).forEach(option -> command.addOption(option.build()));
        Snapshot snapshot = new Snapshot();
        DeclaredInterface.addCommand(snapshot, name, new CommandLine(command));
        return snapshot;
    }

    private static OptionSpec.Builder flag(String... names) {
        return OptionSpec.builder(names).type(String.class).arity("1");
    }

    @Test
    void addedFieldsAndOtherValuesPass() {
        List<String> recorded = json("{'nodes':{'n1':{'lsn':1}},'leader':null}").lines();
        assertThat(json("{'nodes':{'n2':{'lsn':7,'zone':'a'}},'leader':'n2'}").breaksSince(recorded))
                .isEmpty();
    }

    @Test
    void aRenamedFieldAndAChangedTypeFail() {
        List<String> recorded = json("{'shards':[{'lsn':1,'leader':null}]}").lines();
        assertThat(json("{'shards':[{'lsn':'1','primary':null}]}").breaksSince(recorded))
                .containsExactly(
                        "removed or changed: json status: .shards[].leader",
                        "removed or changed: json status: .shards[].lsn is NUMBER");
    }

    @Test
    void addedFlagsAndAnOptionalValuePass() {
        List<String> recorded = command("put", flag("--server").required(true)).lines();
        assertThat(command("put", flag("-s", "--server").arity("0..1"), flag("--zone"))
                        .breaksSince(recorded))
                .isEmpty();
    }

    @Test
    void aLostAliasAndAChangedArityFail() {
        List<String> recorded = command(
                        "put", flag("-s", "--server"), flag("--wait").arity("0"))
                .lines();
        assertThat(command("put", flag("--server"), flag("--wait")).breaksSince(recorded))
                .containsExactly(
                        "removed or changed: flag put: --wait",
                        "removed or changed: flag put: -s VALUE",
                        "removed or changed: flag put: -s is --server");
    }

    @Test
    void aNewlyRequiredFlagFailsUnlessItsCommandIsNew() {
        Snapshot strict = command("put", flag("--zone").required(true));
        assertThat(strict.breaksSince(command("put").lines())).containsExactly("newly required put: --zone");
        assertThat(strict.breaksSince(List.of())).isEmpty();
    }

    @Test
    void aLostLabelAndAChangedTypeOfAMetricFail() {
        List<String> recorded = metrics("# TYPE quorate_slots gauge\nquorate_slots{shard=\"a\",slot=\"b\",} 1.0")
                .lines();
        assertThat(metrics("# TYPE quorate_slots counter\nquorate_slots{shard=\"c\",zone=\"d\",} 2.0")
                        .breaksSince(recorded))
                .containsExactly(
                        "removed or changed: metric quorate_slots: gauge",
                        "removed or changed: metric quorate_slots: label slot");
    }
}
