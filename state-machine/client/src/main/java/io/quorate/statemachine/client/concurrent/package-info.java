/**
 * Small concurrency tools that the other packages share. They know nothing of shards or engines.
 */
package io.quorate.statemachine.client.concurrent;
