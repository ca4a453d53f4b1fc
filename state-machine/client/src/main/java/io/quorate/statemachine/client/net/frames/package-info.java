/**
 * Moves the messages of a busy gRPC stream to a socket of plain frames on the same port. The call stays open, so its interceptors see
 * every message, and it still carries the headers and the final status.
 *
 * <pre>
 * caller                                        node
 *   gRPC: header quorate-frames: 1        -&gt;
 *                                         &lt;-    gRPC: header quorate-frames-ticket
 *   new socket: 0xF1, TLS if any, TICKET  -&gt;
 *                                         &lt;-    ACCEPT 1
 *   START, PING, MESSAGE ..., END         -&gt;
 *                                         &lt;-    START, MESSAGE ..., END
 *
 * frame = kind:int8 length:int32 bytes
 * </pre>
 *
 * Messages flow over gRPC until START, which holds their number, so their order is kept. A failure before START leaves the stream on
 * gRPC. A later one ends the call as a broken connection would. After its first PING, the caller sends another whenever the socket is
 * quiet, and the node sends one whenever it has read bytes and has no other answer. An ACCEPT without content is from a node that does
 * not know PING.
 */
package io.quorate.statemachine.client.net.frames;
