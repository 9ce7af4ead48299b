/** What a history has besides plain tables, and which of these features have met. */
@NullMarked
package dev.stator.simulator.feature;

import org.jspecify.annotations.NullMarked;
