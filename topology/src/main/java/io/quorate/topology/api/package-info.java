/** The annotations that say which types and members of all modules are meant for users. */
package io.quorate.topology.api;
