/** Judges a cluster from the statuses of its nodes, for the command, the HTTP API, the page and the alerts. Pure. */
package io.quorate.statemachine.cluster.verdict;
