/**
 * The load generator of {@code stator bench}: keys, requests, their pacing, and their statistics.
 */
@NullMarked
package dev.stator.tools.load;

import org.jspecify.annotations.NullMarked;
