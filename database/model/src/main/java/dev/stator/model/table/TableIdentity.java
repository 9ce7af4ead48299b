package dev.stator.model.table;

import dev.stator.generator.Signed;

/** Identifies a table. Names are unique in an account, identifiers in the cluster. */
public record TableIdentity(
        String accountId, String name, TableId id, @Signed long createdAtMillis) {}
