/** The file for a bug report, which {@code stator support-bundle} writes. */
@NullMarked
package dev.stator.tools.support;

import org.jspecify.annotations.NullMarked;
