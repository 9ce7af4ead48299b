package dev.stator.server.config;

import dev.stator.model.policy.Policy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All that the credentials and the files that they name say. It is replaced as a whole.
 *
 * @param keys empty to accept any
 * @param warnings of what never matches, such as condition keys that Stator never sets
 * @param digest is equal where the content is, whatever its order and comments. It covers the
 *     secrets, so guesses could be tested against it: it is never shown
 */
public record Identities(
        List<Credential> keys,
        Roles roles,
        PolicyMode mode,
        List<String> warnings,
        String digest,
        Rights rights) {
    private static final int WARNINGS_NAMED_MAX = 20;

    public Identities {
        keys = List.copyOf(keys);
        warnings = List.copyOf(warnings);
    }

    /** Returns what an operator should know of the policies, in a bounded number of lines. */
    public List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        if (mode == PolicyMode.LOG) {
            remarks.add("policyMode is log, so requests that policies deny are served");
        }
        warnings.stream().limit(WARNINGS_NAMED_MAX).forEach(remarks::add);
        if (warnings.size() > WARNINGS_NAMED_MAX) {
            remarks.add(
                    "policies have %d more warnings"
                            .formatted(warnings.size() - WARNINGS_NAMED_MAX));
        }
        return remarks;
    }

    /**
     * Returns the warnings of a resource-based policy, with one for each principal that is nobody
     * here.
     */
    public List<String> warningsOf(Policy policy) {
        Set<String> known = new HashSet<>(roles.byArn().keySet());
        keys.forEach(key -> known.add(key.principal().arn()));
        Stream<String> unknown =
                policy.principals()
                        .distinct()
                        .filter(arn ->
                                !keys.isEmpty() && !arn.equals("*") && !arn.endsWith(":root"))
                        .filter(arn ->
                                !known.contains(
                                        arn.replaceFirst(
                                                ":sts:(:\\d+:)assumed-(role/[^/]+)/.*",
                                                ":iam:$1$2")))
                        .map(arn -> "The credentials have no principal " + arn);
        return Stream.concat(policy.warnings().stream(), unknown).toList();
    }

    static Identities anyKey(PolicyMode mode) {
        return new Identities(List.of(), Roles.NONE, mode, List.of(), "", Rights.ofAnyKey(mode));
    }

    @Override
    public String toString() {
        return "Identities" + keys;
    }
}
