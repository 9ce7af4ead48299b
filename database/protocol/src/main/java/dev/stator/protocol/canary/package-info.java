/**
 * Decides which node runs the canary of a zone, and when a node that fails its canaries withdraws.
 * The calls of the canaries are made elsewhere.
 */
@NullMarked
package dev.stator.protocol.canary;

import org.jspecify.annotations.NullMarked;
