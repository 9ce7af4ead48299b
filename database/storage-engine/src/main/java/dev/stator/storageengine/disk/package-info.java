/**
 * One directory of files, as a port: {@link dev.stator.storageengine.disk.FileDisk} is the
 * machine's file system, {@link dev.stator.storageengine.disk.SimulatedDisk} loses what was not
 * synced.
 */
@NullMarked
package dev.stator.storageengine.disk;

import org.jspecify.annotations.NullMarked;
