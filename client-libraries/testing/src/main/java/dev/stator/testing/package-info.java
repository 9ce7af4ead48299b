/** A Stator cluster in the tests of another project: {@link dev.stator.testing.Stator#start}. */
@NullMarked
package dev.stator.testing;

import org.jspecify.annotations.NullMarked;
