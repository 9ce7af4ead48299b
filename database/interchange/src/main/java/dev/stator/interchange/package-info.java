/**
 * What every format of item files has in common: a file is a sequence of records, each asks for one
 * change of a table, and one that cannot be understood is told with its place.
 */
@NullMarked
package dev.stator.interchange;

import org.jspecify.annotations.NullMarked;
