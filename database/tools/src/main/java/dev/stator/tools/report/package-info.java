/** Evaluates and formats the results of benchmarks and admin calls, as text and as JSON. */
@NullMarked
package dev.stator.tools.report;

import org.jspecify.annotations.NullMarked;
