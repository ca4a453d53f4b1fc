package io.quorate.bench.comparison.ycsb;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Properties;

/** The operation mixes of YCSB's workload files, which its core library does not contain. */
public enum YcsbWorkload {
    A(0.5, 0.5, 0),
    B(0.95, 0.05, 0),
    C(1, 0, 0),
    F(0.5, 0, 0.5);

    private final double reads;
    private final double updates;
    private final double readModifyWrites;

    YcsbWorkload(double reads, double updates, double readModifyWrites) {
        this.reads = reads;
        this.updates = updates;
        this.readModifyWrites = readModifyWrites;
    }

    Properties properties(int records) {
        Properties properties = new Properties();
        properties.setProperty("recordcount", Integer.toString(records));
        properties.setProperty("operationcount", "0");
        properties.setProperty("readproportion", Double.toString(reads));
        properties.setProperty("updateproportion", Double.toString(updates));
        properties.setProperty("readmodifywriteproportion", Double.toString(readModifyWrites));
        properties.setProperty("requestdistribution", "zipfian");
        properties.setProperty("dataintegrity", "true");
        // Neither Quorate's key-value application nor etcd can change a part of a value.
        properties.setProperty("writeallfields", "true");
        return properties;
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
