/**
 * Serves the calls for an application's tests: resets an account, saves its state and sets its
 * time.
 */
@NullMarked
package dev.stator.server.accounts;

import org.jspecify.annotations.NullMarked;
