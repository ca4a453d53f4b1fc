package io.quorate.statemachine.node.lineage.core;

import io.quorate.topology.ShardId;
import java.util.List;

/** The shard to which a slot ships a log, and the addresses that the slot has for it. */
public record Receiver(ShardId shard, List<String> addresses) {}
