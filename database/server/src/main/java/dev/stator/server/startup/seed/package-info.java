/** Fills a new cluster with the tables and items of a directory, once. */
@NullMarked
package dev.stator.server.startup.seed;

import org.jspecify.annotations.NullMarked;
