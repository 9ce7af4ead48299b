/** Opens files and folders of items, and detects their format from their content. */
@NullMarked
package dev.stator.interchange.files;

import org.jspecify.annotations.NullMarked;
