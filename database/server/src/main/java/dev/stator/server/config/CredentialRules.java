package dev.stator.server.config;

import java.util.List;

/**
 * The settings that govern how credentials and policies are validated.
 *
 * @param regions this cluster's region and the remote regions; none if clients choose the region
 * @param isStrict whether probable mistakes are errors
 */
public record CredentialRules(List<String> regions, boolean isStrict) {
    public static final CredentialRules LENIENT = new CredentialRules(List.of(), false);
}
