/**
 * The stored formats: items in a store, commands in a log, the state of a partition. Each stored
 * value begins with its version; a version's form never changes, which golden tests check. Wire
 * formats are elsewhere.
 */
@NullMarked
package dev.stator.protocol.format;

import org.jspecify.annotations.NullMarked;
