package dev.stator.server.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the configuration says about how credentials and policies are read.
 *
 * @param regions the cluster's and those of its peers; none if clients choose the region
 * @param isStrict whether what is doubtful is refused
 */
public record CredentialRules(List<String> regions, boolean isStrict) {
    public static final CredentialRules LENIENT = new CredentialRules(List.of(), false);

    static CredentialRules of(Settings settings) {
        return new CredentialRules(
                Stream.of(
                                settings.get(Setting.REGION).stream(),
                                settings.get(Setting.REGIONS).stream(),
                                settings.get(Setting.PEERS).stream().map(PeerEntry::region))
                        .flatMap(names -> names)
                        .toList(),
                settings.get(Setting.STRICT));
    }
}
