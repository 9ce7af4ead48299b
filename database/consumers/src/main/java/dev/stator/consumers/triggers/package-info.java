/** Delivers the stream records of event source mappings to functions. */
@NullMarked
package dev.stator.consumers.triggers;

import org.jspecify.annotations.NullMarked;
