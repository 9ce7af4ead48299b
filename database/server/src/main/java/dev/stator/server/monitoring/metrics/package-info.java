/** Declares the metrics, and serves them in the text format of Prometheus on a separate address. */
@NullMarked
package dev.stator.server.monitoring.metrics;

import org.jspecify.annotations.NullMarked;
