package io.quorate.statemachine.node;

import io.quorate.statemachine.store.StateStoreFactory;
import java.io.IOException;

/** Starts nodes whose host the test opens itself. */
final class OpenedNodes {
    private OpenedNodes() {}

    static QuorateNode start(NodeBuilder builder, StateStoreFactory stores, QuorateNode.HostOpening opening)
            throws IOException {
        return new QuorateNode(builder.config(stores), opening, builder.extras(), () -> {});
    }
}
