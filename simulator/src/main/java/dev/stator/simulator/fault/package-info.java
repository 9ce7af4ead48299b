/** Injects faults into machines, disks, clocks, the network and the object store. */
@NullMarked
package dev.stator.simulator.fault;

import org.jspecify.annotations.NullMarked;
