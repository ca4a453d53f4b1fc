/** Follows the result of a query, by waiting at a replica until something that the query has read is written. */
package io.quorate.statemachine.client.watch;
