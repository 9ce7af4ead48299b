/** Items as JSON, with the types of the API and as plain documents; and the answers of servers. */
@NullMarked
package dev.stator.interchange.json;

import org.jspecify.annotations.NullMarked;
