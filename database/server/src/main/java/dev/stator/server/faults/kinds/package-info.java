/** The kinds of faults and their rates, as the configuration and a test name them. */
@NullMarked
package dev.stator.server.faults.kinds;

import org.jspecify.annotations.NullMarked;
