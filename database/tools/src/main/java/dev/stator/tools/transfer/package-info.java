/**
 * Moves items between files and tables, through the API alone.
 *
 * <p>An import is a line of four steps. One thread cuts files into records; a few understand them;
 * one hands the rows, in the order of the file, to lanes, by their keys; each lane writes its rows
 * one batch after the other. So rows with one key are written in their order, and the last one
 * stays. What is under way has a bound in bytes.
 */
@NullMarked
package dev.stator.tools.transfer;

import org.jspecify.annotations.NullMarked;
