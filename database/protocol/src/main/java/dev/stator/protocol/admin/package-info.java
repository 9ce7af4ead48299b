/** The requests that auto-admin answers, and its responses. */
@NullMarked
package dev.stator.protocol.admin;

import org.jspecify.annotations.NullMarked;
