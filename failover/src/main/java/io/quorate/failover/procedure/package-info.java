/** Long operations as stored intents, and the runner that carries them out. */
package io.quorate.failover.procedure;
