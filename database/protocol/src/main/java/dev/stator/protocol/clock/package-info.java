/** Which time a node uses, and when that time is uncertain. See docs/adr/clocks.md. */
@NullMarked
package dev.stator.protocol.clock;

import org.jspecify.annotations.NullMarked;
