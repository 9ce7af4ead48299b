/** What exports and imports are: their parameters, their records and their failures. */
@NullMarked
package dev.stator.core.transfer;

import org.jspecify.annotations.NullMarked;
