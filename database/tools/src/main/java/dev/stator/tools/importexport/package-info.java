/**
 * Moves items between files and tables, through the API alone.
 *
 * <p>An import is a pipeline of four stages. One thread splits files into records, and a pool
 * parses them. One thread hands the rows in file order to batch writers, by key. Each writer sends
 * one batch at a time. So rows with the same key are written in order, and the last one wins. The
 * bytes in flight are bounded.
 */
@NullMarked
package dev.stator.tools.importexport;

import org.jspecify.annotations.NullMarked;
