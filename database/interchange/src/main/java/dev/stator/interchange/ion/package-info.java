/** Items in the text form of Amazon Ion, as DynamoDB exports and imports them. */
@NullMarked
package dev.stator.interchange.ion;

import org.jspecify.annotations.NullMarked;
