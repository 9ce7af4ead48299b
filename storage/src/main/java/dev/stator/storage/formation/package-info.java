/** How nodes with empty directories become a cluster, once. */
@NullMarked
package dev.stator.storage.formation;

import org.jspecify.annotations.NullMarked;
