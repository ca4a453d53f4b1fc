/**
 * Which members of a cluster seem alive, as one of them sees it. A view is eventually consistent: it may call a slow or cut-off member
 * dead, so nothing whose safety matters may rest on it. The gossip module implements it.
 */
package io.quorate.wal.membership;
