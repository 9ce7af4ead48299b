package dev.stator.model.policy;

import org.jspecify.annotations.Nullable;

/**
 * A condition operator (IAM user guide, "Condition operators").
 *
 * @param relation counts for numbers and dates only
 */
record ConditionOperator(
        String name,
        Type type,
        Relation relation,
        boolean isNegated,
        Quantifier quantifier,
        boolean ifExists) {
    enum Type {
        STRING,
        STRING_IGNORING_CASE,
        STRING_LIKE,
        ARN,
        BOOL,
        BINARY,
        NUMERIC,
        DATE,
        IP_ADDRESS,
        NULL
    }

    enum Quantifier {
        NONE,
        FOR_ALL_VALUES,
        FOR_ANY_VALUE
    }

    /** Which results of a comparison satisfy an operator. */
    record Relation(boolean less, boolean equal, boolean greater) {
        boolean holds(int comparison) {
            return comparison < 0 ? less : comparison == 0 ? equal : greater;
        }
    }

    /** Returns null if IAM has no such operator. */
    static @Nullable ConditionOperator of(String name) {
        int colon = name.indexOf(':');
        Quantifier quantifier =
                switch (name.substring(0, colon + 1)) {
                    case "" -> Quantifier.NONE;
                    case "ForAllValues:" -> Quantifier.FOR_ALL_VALUES;
                    case "ForAnyValue:" -> Quantifier.FOR_ANY_VALUE;
                    default -> null;
                };
        String base = name.substring(colon + 1).replaceFirst("IfExists\\z", "");
        boolean ifExists = name.endsWith("IfExists");
        Type type = typeOf(base);
        if (quantifier == null || type == null || (type == Type.NULL && ifExists)) {
            return null;
        }
        Relation relation =
                new Relation(
                        base.contains("Less"), base.endsWith("Equals"), base.contains("Greater"));
        return new ConditionOperator(
                name, type, relation, base.contains("Not"), quantifier, ifExists);
    }

    private static @Nullable Type typeOf(String base) {
        if (base.matches("(Numeric|Date)((Not)?Equals|(Less|Greater)Than(Equals)?)")) {
            return base.startsWith("Date") ? Type.DATE : Type.NUMERIC;
        }
        return switch (base) {
            case "StringEquals", "StringNotEquals" -> Type.STRING;
            case "StringEqualsIgnoreCase", "StringNotEqualsIgnoreCase" -> Type.STRING_IGNORING_CASE;
            case "StringLike", "StringNotLike" -> Type.STRING_LIKE;
            case "ArnEquals", "ArnLike", "ArnNotEquals", "ArnNotLike" -> Type.ARN;
            case "Bool" -> Type.BOOL;
            case "BinaryEquals" -> Type.BINARY;
            case "IpAddress", "NotIpAddress" -> Type.IP_ADDRESS;
            case "Null" -> Type.NULL;
            default -> null;
        };
    }
}
