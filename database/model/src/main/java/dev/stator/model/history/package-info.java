/**
 * Histories of clients' calls and their outcomes: the input of the checkers, whether the cluster is
 * simulated or real. One of them is here, {@link dev.stator.model.history.LinearizabilityChecker}.
 */
@NullMarked
package dev.stator.model.history;

import org.jspecify.annotations.NullMarked;
