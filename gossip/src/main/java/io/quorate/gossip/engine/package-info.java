/** The threads, files and messages around the pure cores of a gossip shard. No replica has a thread of its own. */
package io.quorate.gossip.engine;
