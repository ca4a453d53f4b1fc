/**
 * The work of the metadata shard's leader: it registers nodes, places shards, and brings the nodes in line with the records.
 *
 * <p>Guarantees: each step is recorded before it is carried out, so that the next leader resumes it after a crash.
 */
package io.quorate.statemachine.cluster.controller;
