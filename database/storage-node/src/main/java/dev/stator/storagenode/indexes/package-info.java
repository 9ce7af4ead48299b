/**
 * Maintains global secondary indexes. The leader of each table partition reads its change records,
 * and sends the resulting changes to the indexes.
 */
@NullMarked
package dev.stator.storagenode.indexes;

import org.jspecify.annotations.NullMarked;
