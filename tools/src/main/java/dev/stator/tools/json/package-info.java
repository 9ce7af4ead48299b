/** JSON as a tree of values. */
@NullMarked
package dev.stator.tools.json;

import org.jspecify.annotations.NullMarked;
