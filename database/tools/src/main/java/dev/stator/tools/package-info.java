/** The commands that are clients of the API. */
@NullMarked
package dev.stator.tools;

import org.jspecify.annotations.NullMarked;
