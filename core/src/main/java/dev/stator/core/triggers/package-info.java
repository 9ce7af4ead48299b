/** Event source mappings: how they are stored, and how their records reach functions. */
@NullMarked
package dev.stator.core.triggers;

import org.jspecify.annotations.NullMarked;
