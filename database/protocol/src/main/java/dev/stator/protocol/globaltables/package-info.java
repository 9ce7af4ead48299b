/** The calls between the regions of a global table, and the stored progress of its replication. */
@NullMarked
package dev.stator.protocol.globaltables;

import org.jspecify.annotations.NullMarked;
