/**
 * Certificates and keys from PEM files. The files are read again for each TLS handshake, so that a renewal needs no restart. Files
 * that cannot be used, such as those of a half-written renewal, leave the previous contents in use.
 */
package io.quorate.statemachine.client.tls;
