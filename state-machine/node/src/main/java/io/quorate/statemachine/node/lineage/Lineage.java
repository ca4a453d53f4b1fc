package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.node.lineage.core.Family;
import io.quorate.statemachine.node.lineage.core.FamilyKey;
import java.util.List;

/** Families as they are stored, sent between the nodes of a cluster, and kept in backups. */
public record Lineage(List<Item> items) {
    /** One family, with its name in this cluster. */
    public record Item(FamilyKey key, Family family) {}

    public Lineage {
        items = List.copyOf(items);
    }
}
