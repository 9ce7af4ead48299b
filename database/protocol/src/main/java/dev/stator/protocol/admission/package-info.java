/**
 * Admission control (ATC'22, section 4): the algorithms that decide which requests are let in. They
 * take the time as an argument and send messages only through a callback.
 */
@NullMarked
package dev.stator.protocol.admission;

import org.jspecify.annotations.NullMarked;
