/** Generates the pages of {@code docs/reference} from the declarations. */
@NullMarked
package dev.stator.conformance.reference;

import org.jspecify.annotations.NullMarked;
