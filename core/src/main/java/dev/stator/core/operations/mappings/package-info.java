/** Lambda's operations on event source mappings. */
@NullMarked
package dev.stator.core.operations.mappings;

import org.jspecify.annotations.NullMarked;
