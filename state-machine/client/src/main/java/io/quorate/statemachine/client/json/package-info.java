/** Jackson's settings for all modules but that of tables. */
package io.quorate.statemachine.client.json;
