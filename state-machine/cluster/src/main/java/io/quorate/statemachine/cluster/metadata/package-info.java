/**
 * The records of the metadata shard, their JSON form, and access to them on its leader.
 *
 * <p>Guarantees: records change by compare-and-set only, and a record that an earlier build wrote can be read.
 */
package io.quorate.statemachine.cluster.metadata;
