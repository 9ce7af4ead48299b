/**
 * The messages between roles, and their codecs. Java keeps the cases of a sealed interface in one
 * package; what the messages carry is in the packages of its subjects.
 */
@NullMarked
package dev.stator.protocol.messages;

import org.jspecify.annotations.NullMarked;
