/** Lets an application tell Stator which success and latency it sees. */
@NullMarked
package dev.stator.reporter;

import org.jspecify.annotations.NullMarked;
