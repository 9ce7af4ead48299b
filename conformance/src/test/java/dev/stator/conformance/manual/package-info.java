/** The examples of the manual, taken from its pages. */
@NullMarked
package dev.stator.conformance.manual;

import org.jspecify.annotations.NullMarked;
