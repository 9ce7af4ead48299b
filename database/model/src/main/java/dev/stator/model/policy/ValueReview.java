package dev.stator.model.policy;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds why a valid value of a condition can match no value that its key ever has. */
record ValueReview(ArnReview arns) {
    /** The end of the year 9999. */
    private static final BigDecimal EPOCH_SECONDS_MAX = BigDecimal.valueOf(253_402_300_799L);

    private static final Pattern PRINCIPAL_ARN =
            Pattern.compile(
                    "(?i)arn:[a-z-]+:(iam::\\d{12}:(user/|role/|root)|sts::\\d{12}:federated-user/)");

    /** Returns none if the key has too many values to list. */
    static List<String> choicesOf(ConditionKey key) {
        return switch (key) {
            case SELECT ->
                    List.of(
                            "ALL_ATTRIBUTES",
                            "ALL_PROJECTED_ATTRIBUTES",
                            "SPECIFIC_ATTRIBUTES",
                            "COUNT");
            case RETURN_VALUES ->
                    List.of("NONE", "ALL_OLD", "UPDATED_OLD", "ALL_NEW", "UPDATED_NEW");
            case RETURN_CONSUMED_CAPACITY -> List.of("INDEXES", "TOTAL", "NONE");
            case ENCLOSING_OPERATION ->
                    List.of(
                            "TransactWriteItems",
                            "TransactGetItems",
                            "ExecuteTransaction",
                            "BatchExecuteStatement");
            case PRINCIPAL_TYPE ->
                    List.of("Account", "User", "FederatedUser", "AssumedRole", "Anonymous");
            // Not aws:ViaAWSService, for which one of AWS's policies names a service.
            case FULL_TABLE_SCAN, SECURE_TRANSPORT, PRINCIPAL_IS_SERVICE ->
                    List.of("true", "false");
            default -> List.of();
        };
    }

    /**
     * @param operand what {@link PolicyCondition#operand} has returned for the text, which has no
     *     variable
     */
    Optional<String> problemOf(
            ConditionOperator operator, ConditionKey key, String text, Object operand) {
        if (operator.type() == ConditionOperator.Type.NULL) {
            return Optional.empty();
        }
        List<String> choices = choicesOf(key);
        if (!choices.isEmpty()) {
            return noValue(key, text, "")
                    .filter(_ ->
                            !(operand instanceof Template template
                                    && choices.stream().anyMatch(template::matchesLiterally)));
        }
        boolean isPattern = ArnReview.isPattern(text);
        boolean takesPatterns =
                operator.type() == ConditionOperator.Type.STRING_LIKE
                        || operator.type() == ConditionOperator.Type.ARN;
        return switch (key) {
            case CURRENT_TIME, TOKEN_ISSUE_TIME, EPOCH_TIME -> ofTime(operator, key, text, operand);
            case SOURCE_IP -> ofAddress(operator, text);
            case REQUESTED_REGION,
                    USERNAME,
                    USERID,
                    PRINCIPAL_ARN,
                    PRINCIPAL_ACCOUNT,
                    RESOURCE_ACCOUNT,
                    S3_RESOURCE_ACCOUNT,
                    FUNCTION_ARN ->
                    isPattern && !takesPatterns
                            ? noValue(key, text, "; only StringLike and ArnLike have wildcards")
                            : ofName(operator, key, text);
            default -> Optional.empty();
        };
    }

    private static Optional<String> ofTime(
            ConditionOperator operator, ConditionKey key, String text, Object operand) {
        if (operator.type() == ConditionOperator.Type.NUMERIC && key != ConditionKey.EPOCH_TIME) {
            return noValue(key, text, "; it needs an operator for dates");
        }
        return noValue(key, text, "; a number counts seconds")
                .filter(_ ->
                        operand instanceof BigDecimal seconds
                                && seconds.compareTo(EPOCH_SECONDS_MAX) > 0);
    }

    private static Optional<String> ofAddress(ConditionOperator operator, String text) {
        return Optional.of("'%s' needs the operator IpAddress".formatted(text))
                .filter(_ ->
                        operator.type() != ConditionOperator.Type.IP_ADDRESS && text.contains("/"));
    }

    private Optional<String> ofName(ConditionOperator operator, ConditionKey key, String text) {
        if (operator.type() == ConditionOperator.Type.ARN
                && key != ConditionKey.PRINCIPAL_ARN
                && key != ConditionKey.FUNCTION_ARN) {
            return noValue(key, text, "; it needs an operator for strings")
                    .filter(_ -> !text.equals("*"));
        }
        return switch (key) {
            case REQUESTED_REGION ->
                    arns.problemOfRegion(
                            operator.type() == ConditionOperator.Type.STRING_IGNORING_CASE
                                    ? text.toLowerCase(Locale.ROOT)
                                    : text);
            case PRINCIPAL_ACCOUNT, RESOURCE_ACCOUNT, S3_RESOURCE_ACCOUNT ->
                    noValue(key, text, "; an account has twelve digits")
                            .filter(_ -> !ArnReview.isPattern(text) && !text.matches("\\d{12}"));
            case PRINCIPAL_ARN ->
                    noValue(
                                    key,
                                    text,
                                    "; it is arn:aws:iam::ACCOUNT:user/NAME or role/NAME, also for a session")
                            .filter(_ -> !mayBePrincipal(text));
            case USERNAME ->
                    noValue(key, text, "; it is the name alone")
                            .filter(_ -> text.contains(":") || text.contains("/"));
            default -> Optional.empty();
        };
    }

    /** Only what precedes the first wildcard is checked, since that may stand for colons too. */
    @SuppressWarnings("JdkObsolete") // Only hitEnd tells whether more text could match.
    private static boolean mayBePrincipal(String text) {
        if (text.contains(":assumed-role/")) {
            return false;
        }
        Matcher arn = PRINCIPAL_ARN.matcher(text.replaceFirst("(?s)[*?].*", ""));
        return arn.lookingAt()
                || (arn.hitEnd() && (ArnReview.isPattern(text) || text.startsWith("arn:")));
    }

    private static Optional<String> noValue(ConditionKey key, String text, String advice) {
        return Optional.of("'%s' is no value of %s%s".formatted(text, key.iamName(), advice));
    }
}
