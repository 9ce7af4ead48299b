/**
 * The semantics of the API. Each operation has an {@link dev.stator.router.operations.ApiRequest}
 * in the package of its subject, and a row in {@link dev.stator.api.catalogue.Operation}.
 */
@NullMarked
package dev.stator.router.operations;

import org.jspecify.annotations.NullMarked;
