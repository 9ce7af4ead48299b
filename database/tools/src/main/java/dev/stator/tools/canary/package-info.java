/** {@code stator canary}: runs the rounds of a canary through endpoints, and sums them up. */
@NullMarked
package dev.stator.tools.canary;

import org.jspecify.annotations.NullMarked;
