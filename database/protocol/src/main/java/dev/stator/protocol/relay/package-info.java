/**
 * Finds out which other nodes answer, and sends through a third node where only the direct link is
 * broken. {@code Relay} is the entry point.
 */
@NullMarked
package dev.stator.protocol.relay;

import org.jspecify.annotations.NullMarked;
