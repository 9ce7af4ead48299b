/** The members and responses of DynamoDB's API as records, with the names of the API reference. */
@NullMarked
package dev.stator.api.shapes;

import org.jspecify.annotations.NullMarked;
