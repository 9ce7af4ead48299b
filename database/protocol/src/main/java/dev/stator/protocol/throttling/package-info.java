/** The settings and quotas of throttling, and the consumption that routers report. */
@NullMarked
package dev.stator.protocol.throttling;

import org.jspecify.annotations.NullMarked;
