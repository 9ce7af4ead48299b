/** What the calls of clients cost in capacity units, and the counts that operators see of that. */
@NullMarked
package dev.stator.core.metering;

import org.jspecify.annotations.NullMarked;
