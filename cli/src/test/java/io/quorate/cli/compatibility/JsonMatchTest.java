package io.quorate.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonMatchTest {
    private static List<String> differences(String recorded, String actual) {
        return JsonMatch.differences(
                CommandReply.parse(recorded.replace('\'', '"')), CommandReply.parse(actual.replace('\'', '"')));
    }

    @Test
    void addedFieldsMatch() {
        assertThat(differences("{'entries':[{'key':'a'}]}", "{'more':false,'entries':[{'key':'a','version':1}]}"))
                .isEmpty();
    }

    @Test
    void missingFieldsAndChangedValuesAreNamedByTheirPath() {
        assertThat(differences(
                        "{'entries':[{'key':'a','value':'1','owner':null}]}", "{'entries':[{'key':'b','value':1}]}"))
                .containsExactly(
                        "/entries/0/key is \"b\", expected \"a\"",
                        "/entries/0/value is 1, expected \"1\"",
                        "/entries/0/owner is missing");
    }

    @Test
    void lostAndSurplusElementsDiffer() {
        assertThat(differences("{'lsns':[1,2]}", "{'lsns':[1]}")).containsExactly("/lsns has 1 elements, expected 2");
        assertThat(differences("{'lsns':[]}", "{'lsns':[1]}")).containsExactly("/lsns has 1 elements, expected 0");
    }

    @Test
    void aLowerBoundMatchesOnlyGreaterNumbers() {
        assertThat(differences("{'end':{'above':7}}", "{'end':8}")).isEmpty();
        assertThat(differences("{'end':{'above':7}}", "{'end':7}"))
                .containsExactly("/end is 7, expected {\"above\":7}");
        assertThat(differences("{'end':{'above':7}}", "{'end':'8'}")).hasSize(1);
    }
}
