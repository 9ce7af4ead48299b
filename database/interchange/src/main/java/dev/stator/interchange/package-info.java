/**
 * What all formats of item files share. A file is a sequence of records, each of which is one
 * change of a table. An invalid record is reported with its position.
 */
@NullMarked
package dev.stator.interchange;

import org.jspecify.annotations.NullMarked;
