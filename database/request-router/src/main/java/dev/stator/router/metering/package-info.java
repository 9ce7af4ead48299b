/** Counts requests, consumed capacity and hot keys. */
@NullMarked
package dev.stator.router.metering;

import org.jspecify.annotations.NullMarked;
