/** The orders, messages and findings of the scrub. */
@NullMarked
package dev.stator.protocol.scrub;

import org.jspecify.annotations.NullMarked;
