// States that the page derives from several fields of an answer.
/** @import {Replica, Shard, Standby} from "./api.js" */

/** @param {Shard} shard */
export function shardStatus(shard) {
  return shard.lifecycle === "active" ? shard.state : shard.lifecycle;
}

/** @param {Standby} standby */
export function standbyStatus(standby) {
  return standby.state === "active" && standby.problem ? "interrupted" : standby.state;
}

/** @param {Replica} replica */
export function isWorking(replica) {
  return replica.health !== "failed" && replica.lagEntries !== undefined;
}

/** @param {Shard} shard */
export function isMultiMaster(shard) {
  return shard.engine === "gossip";
}
