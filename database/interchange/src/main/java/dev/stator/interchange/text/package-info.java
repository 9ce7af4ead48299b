/** Opens files as UTF-8 text, decompressing and transcoding them as needed. */
@NullMarked
package dev.stator.interchange.text;

import org.jspecify.annotations.NullMarked;
