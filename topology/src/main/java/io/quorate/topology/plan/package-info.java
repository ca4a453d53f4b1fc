/**
 * The topology of a cluster as a value: where nodes stand, which of them hold which shards, and which shard holds a key; and the steps
 * from one to another.
 *
 * <p>Guarantees: steps that were carried out are no steps of the next plan, so that an interrupted change is continued by planning again. Of
 * a shard that grows and shrinks members are added before others leave. Everything here is pure.
 */
package io.quorate.topology.plan;
