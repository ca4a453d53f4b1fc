/**
 * The entry points: a node with the shards it hosts and the services on its port, and the operator's view of a cluster. Changes of a
 * shard's members are here too; the other workflows and the metadata are in {@code io.quorate.statemachine.cluster}.
 *
 * <p>Guarantees: creating and removing a shard are records in the metadata shard that its leader carries out step by step and
 * resumes after any crash; every operation may be repeated; a node of another cluster is never talked into anything.
 * Further types are stable where their own Javadoc says so, such as {@code NodeBuilder} and {@code TypedAdmin}.
 */
package io.quorate.statemachine.node;
