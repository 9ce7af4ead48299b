package dev.stator.server.config;

import java.util.List;

/**
 * What the configuration says about how credentials and policies are read.
 *
 * @param regions the cluster's and those of its peers; none if clients choose the region
 * @param isStrict whether what is doubtful is refused
 */
public record CredentialRules(List<String> regions, boolean isStrict) {
    public static final CredentialRules LENIENT = new CredentialRules(List.of(), false);
}
