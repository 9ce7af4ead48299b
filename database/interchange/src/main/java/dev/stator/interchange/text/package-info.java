/** Files as text: unpacked, and in UTF-8 whatever they were saved in. */
@NullMarked
package dev.stator.interchange.text;

import org.jspecify.annotations.NullMarked;
