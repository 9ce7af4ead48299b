/**
 * The program that runs all roles. It gives them threads, sockets, files and their configuration.
 */
@NullMarked
package dev.stator.server;

import org.jspecify.annotations.NullMarked;
