package dev.stator.model.policy;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A condition key as a policy names it. Names ignore case.
 *
 * @param known null for a claim of a web token, and for a key that Stator lacks
 * @param tag what follows the slash of a known key; else empty
 */
record ContextKey(String name, @Nullable ConditionKey known, String tag) {
    /** The names that DynamoDB's guide uses for the subjects of two issuers. */
    private static final Pattern OF_SUBJECT =
            Pattern.compile(
                    "(?i)(?<=^www\\.amazon\\.com:)user_id$|(?<=^graph\\.facebook\\.com:)id$");

    static ContextKey of(String name) {
        int slash = name.indexOf('/');
        String head = slash < 0 ? name : name.substring(0, slash + 1);
        for (ConditionKey key : ConditionKey.values()) {
            if (key.iamName().equalsIgnoreCase(head)) {
                return new ContextKey(name, key, name.substring(head.length()));
            }
        }
        return new ContextKey(OF_SUBJECT.matcher(name).replaceFirst("sub"), null, "");
    }

    boolean isNeverSet() {
        return known == null && !name.toLowerCase(Locale.ROOT).matches("(?!aws:).+:(sub|aud)");
    }

    /**
     * Returns whether it seems to be a global key or one of a service that Stator authorizes, and
     * AWS has no such key.
     */
    static boolean isMisspelt(String name) {
        int slash = name.indexOf('/');
        String head = slash < 0 ? name : name.substring(0, slash + 1);
        if (AwsNames.CONDITION_KEYS.stream().anyMatch(head::equalsIgnoreCase)) {
            return slash >= 0 && (name.equals(head) || !name.equals(name.strip()));
        }
        String service = name.substring(0, Math.max(0, name.indexOf(':'))).toLowerCase(Locale.ROOT);
        return service.isEmpty()
                || IamNames.SERVICES.contains(service)
                || IamNames.serviceMeantBy(service).isPresent()
                || service.strip().matches("aws|asw|was|aw|as|ws|awss|aaws|amazon");
    }

    /** Returns none if the request has no such key. */
    List<String> valuesIn(AccessRequest request) {
        Principal principal = request.principal();
        Principal.Session session = principal.session();
        if (known == null || known == ConditionKey.TOKEN_ISSUE_TIME) {
            return session == null
                    ? List.of()
                    : AccessRequest.Context.valuesIn(session.claims(), name);
        }
        return switch (known) {
            case USERNAME -> session == null ? List.of(principal.name()) : List.of();
            case USERID -> List.of(principal.userId());
            case PRINCIPAL_ARN -> List.of(principal.iamArn());
            case PRINCIPAL_ACCOUNT -> List.of(principal.accountId());
            case PRINCIPAL_TYPE -> List.of(session == null ? "User" : "AssumedRole");
            case PRINCIPAL_TAG -> AccessRequest.Context.valuesIn(principal.tags(), tag);
            case S3_RESOURCE_ACCOUNT ->
                    request.action().startsWith("s3:") ? List.of(principal.accountId()) : List.of();
            case VIA_SERVICE, PRINCIPAL_IS_SERVICE -> List.of("false");
            default -> {
                List<String> values = request.context().valuesOf(known, tag);
                yield values == null ? List.of() : values;
            }
        };
    }

    /** Returns the value of the key as a policy variable, which no multivalued key has. */
    @Nullable String variableIn(AccessRequest request) {
        List<String> values =
                known != null && known.isMultivalued() ? List.of() : valuesIn(request);
        return values.size() == 1 ? values.getFirst() : null;
    }
}
