/**
 * What a canary asks of a server of the API, and which answers it expects. {@code stator canary}
 * and the canaries of a cluster share it; each brings its own connections.
 */
@NullMarked
package dev.stator.interchange.canary;

import org.jspecify.annotations.NullMarked;
