package dev.stator.protocol.alarms;

/**
 * The readings of both clocks at one update of the alarms.
 *
 * @param wallMillis dates the alarms, and decides nothing
 * @param millis the reading of a monotonic clock
 */
record ClockReading(long wallMillis, long millis) {}
