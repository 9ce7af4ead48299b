/**
 * The background parts and the monitors, which {@code stator node} and {@code stator start} both
 * run.
 */
@NullMarked
package dev.stator.server.startup.background;

import org.jspecify.annotations.NullMarked;
