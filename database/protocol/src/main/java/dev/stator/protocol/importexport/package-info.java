/** What exports and imports are: their parameters, their records and their failures. */
@NullMarked
package dev.stator.protocol.importexport;

import org.jspecify.annotations.NullMarked;
