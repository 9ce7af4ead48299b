/** What operators can measure, in the text format of Prometheus, at an address of its own. */
@NullMarked
package dev.stator.server.monitoring.metrics;

import org.jspecify.annotations.NullMarked;
