/**
 * Alarms: their kinds, when a condition raises and ends one, and the burn rates of the measures.
 */
@NullMarked
package dev.stator.protocol.alarms;

import org.jspecify.annotations.NullMarked;
