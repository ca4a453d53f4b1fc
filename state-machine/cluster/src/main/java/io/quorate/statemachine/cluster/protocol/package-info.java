/** The declarations of the admin operations, with their requests and replies. A component's name is its name on the wire. */
package io.quorate.statemachine.cluster.protocol;
