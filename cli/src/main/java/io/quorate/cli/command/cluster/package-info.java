/** The commands that run nodes and administer a cluster: status, shards, members, leaders and topologies. */
package io.quorate.cli.command.cluster;
