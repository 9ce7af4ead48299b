/** Lets an application report to Stator the success rate and latency that it sees. */
@NullMarked
package dev.stator.reporter;

import org.jspecify.annotations.NullMarked;
