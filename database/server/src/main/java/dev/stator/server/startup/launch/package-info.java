/** The interface through which a command starts a server, and the reasons why a start can fail. */
@NullMarked
package dev.stator.server.startup.launch;

import org.jspecify.annotations.NullMarked;
