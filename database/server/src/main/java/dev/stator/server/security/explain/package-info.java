/** Explains why policies allow or deny a request, in a running router or without a server. */
@NullMarked
package dev.stator.server.security.explain;

import org.jspecify.annotations.NullMarked;
