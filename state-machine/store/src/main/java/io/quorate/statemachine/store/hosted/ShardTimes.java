package io.quorate.statemachine.store.hosted;

import java.util.OptionalLong;

/**
 * The times of a shard, as its leader sees them at one moment. All are milliseconds.
 *
 * @param clockMillis the leader's wall clock
 * @param dateMillis the wall-clock time of the last entry, if the application uses such times
 * @param oldestKeyMillis the cluster time of the oldest idempotency key, if the keys nearly fill their room
 */
public record ShardTimes(long clockMillis, long clusterMillis, OptionalLong dateMillis, OptionalLong oldestKeyMillis) {}
