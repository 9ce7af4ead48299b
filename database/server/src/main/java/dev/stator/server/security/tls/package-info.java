/** What the server proves itself with to its clients (RFC 8446), and its renewal. */
@NullMarked
package dev.stator.server.security.tls;

import org.jspecify.annotations.NullMarked;
