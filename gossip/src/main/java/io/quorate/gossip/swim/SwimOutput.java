package io.quorate.gossip.swim;

import io.quorate.wal.membership.MemberStatus;
import java.util.List;

/** What the steps since the last call ask of the shell: messages to send, and changes to tell the listeners. Both are in order. */
public record SwimOutput(List<Send> sends, List<MemberStatus> changes) {
    /** A message and its destination. */
    public record Send(String address, SwimMessage message) {}
}
