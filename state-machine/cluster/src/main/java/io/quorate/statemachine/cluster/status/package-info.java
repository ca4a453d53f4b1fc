/**
 * What nodes report about themselves. A component's name is its name on the wire. Later versions add components, so programs read
 * these records and do not construct them.
 */
package io.quorate.statemachine.cluster.status;
