/** Jackson's settings for all modules. */
package io.quorate.statemachine.client.json;
