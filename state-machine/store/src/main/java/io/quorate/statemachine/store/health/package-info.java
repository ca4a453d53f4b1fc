/**
 * What is wrong with a replica, and what it measures.
 */
package io.quorate.statemachine.store.health;
