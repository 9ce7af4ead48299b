package dev.stator.api.rules;

import dev.stator.model.policy.IamNames;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Changes the ARNs in a stored policy, so that they name a restored table or stream as they named
 * the lost one. The rest of the text stays as it is.
 */
public final class RestoredPolicies {
    private static final Pattern DENY = Pattern.compile("(?i)\"Effect\"\\s*:\\s*\"Deny\"");
    private static final Pattern ARN = Pattern.compile("\"arn:[^\"]*+");
    private static final String TEXT = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final Pattern TOKEN = Pattern.compile(TEXT + "|[{}]");
    private static final String TEXTS = "\\s*:\\s*(?:\\[(?:\\s*" + TEXT + "\\s*,?)*+|" + TEXT + ")";
    private static final Pattern RESOURCE = Pattern.compile("\"Resource\"" + TEXTS);
    private static final Pattern NOT_RESOURCE = Pattern.compile("\"NotResource\"" + TEXTS);
    private static final Pattern REGION =
            Pattern.compile("(?<=\")arn:[^:\"]*+:dynamodb:(?<region>[a-z0-9*?-]++)(?=:)");
    private static final Pattern LABEL = Pattern.compile("(?<=/stream/).+");

    /**
     * A table or one of its streams.
     *
     * @param label empty for the table
     */
    public record Name(String table, Optional<String> label) {}

    private RestoredPolicies() {}

    public static boolean denies(String document) {
        return DENY.matcher(document).find();
    }

    /**
     * Returns the policy with its ARNs rewritten.
     *
     * @param region the new cluster's region; empty if it has none, since a Deny then applies in
     *     all regions
     */
    public static String moved(String document, Name from, Name to, Optional<String> region) {
        String renamed =
                ARN.matcher(document)
                        .replaceAll(
                                arn -> Matcher.quoteReplacement(renamed(arn.group(), from, to)));
        return region.map(own -> inRegion(renamed, own)).orElse(renamed);
    }

    private static String renamed(String arn, Name from, Name to) {
        String named =
                arn.replaceFirst(
                        ":table/" + Pattern.quote(from.table()) + "(?=$|[/*])",
                        Matcher.quoteReplacement(":table/" + to.table()));
        if (from.label().isEmpty() || to.label().isEmpty()) {
            return named;
        }
        String before = from.label().get();
        String after = to.label().get();
        return LABEL.matcher(named.replace(before, after))
                .replaceFirst(label -> relabelled(label, before, after));
    }

    /** A pattern such as 2026-* may match the old label and miss the new one. */
    private static String relabelled(MatchResult pattern, String before, String after) {
        boolean isOfOldOnly = matches(pattern.group(), before) && !matches(pattern.group(), after);
        return Matcher.quoteReplacement(isOfOldOnly ? after : pattern.group());
    }

    /**
     * Matches a wildcard pattern. The time is bounded by the product of the two lengths, which a
     * regular expression would not guarantee.
     */
    private static boolean matches(String pattern, String label) {
        boolean[] reaches = new boolean[label.length() + 1];
        reaches[0] = true;
        for (int at = 0; at < pattern.length(); at++) {
            char wanted = pattern.charAt(at);
            boolean[] next = new boolean[reaches.length];
            next[0] = wanted == '*' && reaches[0];
            for (int i = 1; i < next.length; i++) {
                next[i] =
                        wanted == '*'
                                ? reaches[i] || next[i - 1]
                                : reaches[i - 1]
                                        && (wanted == '?' || wanted == label.charAt(i - 1));
            }
            reaches = next;
        }
        return reaches[label.length()];
    }

    /** Changes the statements, which are the objects directly inside the document. */
    private static String inRegion(String document, String region) {
        StringBuilder moved = new StringBuilder();
        int depth = 0;
        int copied = 0;
        for (Matcher token = TOKEN.matcher(document); token.find(); ) {
            if (token.group().equals("{") && ++depth == 2) {
                moved.append(document, copied, token.start());
                copied = token.start();
            } else if (token.group().equals("}") && depth-- == 2) {
                String statement = document.substring(copied, token.end());
                Pattern withheld = denies(statement) ? RESOURCE : NOT_RESOURCE;
                moved.append(
                        withheld.matcher(statement)
                                .replaceFirst(arns ->
                                        Matcher.quoteReplacement(
                                                resourcesIn(arns.group(), region))));
                copied = token.end();
            }
        }
        return moved.append(document, copied, document.length()).toString();
    }

    /**
     * Moves a list of ARNs to the region. A list that already names the region stays unchanged,
     * because its other regions are intentional.
     */
    private static String resourcesIn(String arns, String region) {
        if (REGION.matcher(arns).results().anyMatch(it -> it.group("region").equals(region))) {
            return arns;
        }
        String own = "arn:" + IamNames.partitionOf(region) + ":dynamodb:" + region;
        return REGION.matcher(arns)
                .replaceAll(it ->
                        Matcher.quoteReplacement(
                                matches(it.group("region"), region) ? it.group() : own));
    }
}
