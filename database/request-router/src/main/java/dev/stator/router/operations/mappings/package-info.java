/** Lambda's operations on event source mappings. */
@NullMarked
package dev.stator.router.operations.mappings;

import org.jspecify.annotations.NullMarked;
