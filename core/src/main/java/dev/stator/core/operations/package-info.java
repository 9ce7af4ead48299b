/**
 * The semantics of the API. Each operation has an {@link dev.stator.core.operations.ApiRequest} in
 * the package of its subject, and a row in {@link dev.stator.core.operations.api.Operation}.
 */
@NullMarked
package dev.stator.core.operations;

import org.jspecify.annotations.NullMarked;
