/** Files of any format: what they are is seen from what is in them. */
@NullMarked
package dev.stator.interchange.files;

import org.jspecify.annotations.NullMarked;
