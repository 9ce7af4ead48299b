package dev.stator.core.node;

/**
 * Why a replica cannot go on as it is.
 *
 * @param inStore the store's content is damaged, and is to be replaced by a snapshot; else the
 *     replica stops
 */
record Defect(String reason, boolean inStore) {}
