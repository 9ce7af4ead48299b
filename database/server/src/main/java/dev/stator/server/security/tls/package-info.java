/**
 * Creates, loads and renews the certificates for TLS (RFC 8446), with clients and between nodes.
 */
@NullMarked
package dev.stator.server.security.tls;

import org.jspecify.annotations.NullMarked;
