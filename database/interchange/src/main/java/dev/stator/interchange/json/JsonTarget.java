package dev.stator.interchange.json;

import java.util.List;

/**
 * The table for which JSON is read.
 *
 * @param table its name; empty if it is not known
 * @param keys the names of its key attributes, which tell an item from an object around items
 */
public record JsonTarget(String table, List<String> keys, TypeOverrides types) {}
