package dev.stator.model.policy;

import java.util.List;
import java.util.stream.Stream;

/**
 * A valid policy document, compiled for evaluation.
 *
 * @param name says where it is from
 * @param warnings of what can never match, such as condition keys that Stator never sets
 */
public record Policy(
        String name, Kind kind, List<String> warnings, List<PolicyStatement> statements) {
    public enum Kind {
        /** The limit is above the size of AWS's largest managed policy. */
        IDENTITY(262_144),
        SESSION(2_048),
        /**
         * The limit is twice what a request may bring, since the stored form has accounts as ARNs.
         */
        RESOURCE(40_960);

        /** The limit on the total length of the document's values and condition keys. */
        final int charactersMax;

        Kind(int charactersMax) {
            this.charactersMax = charactersMax;
        }
    }

    /**
     * @param document of maps, lists and strings; conditions may have numbers and booleans too
     * @throws InvalidPolicy names what is wrong with it
     */
    public static Policy of(String name, Kind kind, Object document) {
        return new PolicyGrammar(name, kind).policy(document);
    }

    /**
     * Returns whether a Deny could never match, if this were the policy of the request's resource.
     */
    public boolean deniesElsewhere(AccessRequest request) {
        return statements.stream().anyMatch(statement -> statement.deniesElsewhere(request));
    }

    /** Returns whether a Deny could never match, since accounts are isolated. */
    public boolean deniesOtherAccounts(Principal principal) {
        return statements.stream().anyMatch(statement -> statement.deniesOtherAccounts(principal));
    }

    /**
     * Returns whether the operator compares dates or addresses, and the value is not a valid one.
     */
    public static boolean isNoDateOrAddress(String operator, String value) {
        ConditionOperator known = ConditionOperator.of(operator);
        return known != null
                && (known.type() == ConditionOperator.Type.DATE
                        || known.type() == ConditionOperator.Type.IP_ADDRESS)
                && PolicyCondition.operand(known, value, null, false) == null;
    }

    public long denies() {
        return statements.stream().filter(it -> !it.decision().allows()).count();
    }

    /** Returns the asterisks and ARNs that Principal and NotPrincipal have. */
    public Stream<String> principals() {
        return statements.stream()
                .flatMap(statement -> Stream.ofNullable(statement.principals()))
                .flatMap(named -> named.values().stream());
    }
}
