package io.quorate.statemachine.lineage.core;

/** How a cluster serves a log, the least first. The names are stored in backups. */
public enum ShardRole {
    NONE,
    STANDBY,
    PRIMARY
}
