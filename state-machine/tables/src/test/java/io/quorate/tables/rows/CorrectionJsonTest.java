package io.quorate.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tables.codec.CodecException;
import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.Shape;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.tables.codec.TupleWriter;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A correction keeps each value that it does not give, or is refused. The JSON has single quotes here. */
class CorrectionJsonTest {
    record Address(Optional<String> zip, String city, List<String> lines) {}

    sealed interface Way {}

    record Post(Address to, Optional<String> note) implements Way {}

    record Pickup(String shop, Optional<String> note) implements Way {}

    record Cell(int x) {}

    record Person(
            String name,
            Address home,
            Optional<Address> work,
            Optional<Address> cabin,
            Way way,
            List<Address> past,
            Set<Address> shops,
            Map<String, Address> named,
            Map<Cell, Address> placed,
            List<Map<String, Address>> books) {}

    private static final TupleCodec<Person> CODEC = Codecs.NEWEST.of(Person.class);
    private static final Shape.RecordOf SHAPE = (Shape.RecordOf) CODEC.shape();
    private static final String ROW = """
            {'name':'ann','home':{'zip':'1','city':'home','lines':['a']},'work':{'zip':null,'city':'work','lines':['b']},\
            'cabin':null,'way':{'Post':{'to':{'zip':'3','city':'post','lines':[]},'note':'ring'}},\
            'past':[{'zip':'4','city':'past','lines':[]}],'shops':[{'zip':null,'city':'shop','lines':['e']}],\
            'named':{'x':{'zip':'6','city':'x','lines':[]},'y':{'zip':'7','city':'y','lines':[]}},\
            'placed':[[{'x':1},{'zip':'8','city':'cell','lines':[]}]],'books':[{'k':{'zip':'9','city':'book','lines':[]}}]}""";

    private static String corrected(String changes) {
        List<Bytes> before = JsonToTuple.row(SHAPE, ROW.replace('\'', '"'));
        TupleWriter row = new TupleWriter();
        JsonToTuple.changed(SHAPE, changes.replace('\'', '"'), before).forEach(row::raw);
        return TupleToJson.row(SHAPE, CODEC.encode(CODEC.decode(row.toBytes()))).replace('"', '\'');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'home':{'city':'new'}}                    | 'city':'home'  | 'city':'new'
            {'home':{'zip':null}}                      | 'zip':'1'      | 'zip':null
            {'home':{'lines':['z']}}                   | ['a']          | ['z']
            {'work':{'city':'new'}}                    | 'city':'work'  | 'city':'new'
            {'cabin':{'city':'new'}}                   | 'cabin':null   | 'cabin':{'zip':null,'city':'new','lines':[]}
            {'way':{'Post':{'to':{'city':'new'}}}}     | 'city':'post'  | 'city':'new'
            {'named':{'x':{'city':'new'},'y':{}}}      | 'city':'x'     | 'city':'new'
            {'placed':[[{'x':1},{'city':'new'}]]}      | 'city':'cell'  | 'city':'new'
            {'past':[{'zip':'4','city':'new'}]}        | 'city':'past'  | 'city':'new'
            {'past':[]}                                | {'zip':'4','city':'past','lines':[]} | ""
            {'named':{}}                               | 'x':{'zip':'6','city':'x','lines':[]},'y':{'zip':'7','city':'y','lines':[]} | ""
            {'way':{'Pickup':{'shop':'s'}}}            | 'Post':{'to':{'zip':'3','city':'post','lines':[]},'note':'ring'} | 'Pickup':{'shop':'s','note':null}
            """)
    void onlyTheGivenValuesChange(String changes, String was, String now) {
        assertThat(ROW).containsOnlyOnce(was);
        assertThat(corrected(changes)).isEqualTo(ROW.replace(was, now));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'past':[{'city':'new'}]}        | field past.zip: it is missing, and an element
            {'shops':[{'city':'new'}]}       | field shops.lines: it is missing, and an element
            {'books':[{'k':{'city':'new'}}]} | field books.zip: it is missing, and an element
            {'named':{'x':{'city':'new'}}}   | a map leaves out its key
            {'cabin':{'zip':'1'}}            | field cabin.city: it is missing
            """)
    void aValueThatCannotBeKeptIsNotClearedSilently(String changes, String message) {
        assertThatThrownBy(() -> corrected(changes))
                .isInstanceOf(CodecException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void aWholeRowMayRemoveAnEntryOfAMap() {
        String edited = ROW.replace(",'y':{'zip':'7','city':'y','lines':[]}", "");

        assertThat(corrected(edited)).isEqualTo(edited).isNotEqualTo(ROW);
    }
}
