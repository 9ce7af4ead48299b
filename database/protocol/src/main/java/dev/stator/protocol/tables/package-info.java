/** The changes that a table can get, its size, and how long a router may cache it. */
@NullMarked
package dev.stator.protocol.tables;

import org.jspecify.annotations.NullMarked;
