package io.quorate.statemachine.node.lineage.core;

/** How a cluster serves a log, the least first. The names are stored in backups. */
public enum ShardRole {
    NONE,
    STANDBY,
    PRIMARY
}
