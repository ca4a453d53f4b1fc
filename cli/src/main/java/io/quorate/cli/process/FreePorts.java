package io.quorate.cli.process;

import io.quorate.statemachine.client.net.LoopbackPorts;
import java.util.List;

/** Ports for node processes. */
public final class FreePorts {

    private FreePorts() {}

    /** As {@link LoopbackPorts#pick}. */
    public static List<Integer> pick(int count) {
        return LoopbackPorts.pick(count);
    }
}
