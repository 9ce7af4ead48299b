package dev.stator.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Another region with which this one may share global tables: an entry of the key {@code peers}.
 *
 * @param secret never printed
 * @param secondSecret accepted in the calls of that region too; never printed
 * @param accounts the accounts that may replicate. Empty means all, which occurs only between the
 *     regions of one process
 */
public record RemoteRegionEntry(
        String region,
        List<URI> endpoints,
        String secret,
        Optional<String> secondSecret,
        List<String> accounts,
        Optional<Path> authority) {
    private static final int REGIONS_MAX = 16;
    private static final int ENDPOINTS_MAX = 16;
    private static final int SECRET_LENGTH_MIN = 32;
    private static final String REUSED =
            "is that of another region, which could then act as this one";

    private static final NestedKey<String> REGION =
            NestedKey.text("region", RegionNames::region, "The key 'region' of the other cluster.");
    private static final NestedKey<List<URI>> ENDPOINTS =
            NestedKey.words(
                    "endpoints",
                    RemoteRegionEntry::endpointsOf,
                    "The URLs of its routers or of their load balancer, 16 at most. One is used until it fails. With http, the items travel unencrypted.");
    private static final NestedKey<String> SECRET =
            NestedKey.text(
                    "secret",
                    CredentialForms.SECRET.andThen(RemoteRegionEntry::secretOf),
                    "Signs the calls and answers between the two regions, so both must have the same, except while you change it. It has 32 to 256 characters; 'openssl rand -hex 32' creates one.");
    private static final NestedKey<Optional<String>> SECOND_SECRET =
            NestedKey.text(
                            "secondSecret",
                            CredentialForms.SECRET.andThen(RemoteRegionEntry::secretOf),
                            "Another secret with which that region may sign its calls, while you change the secret. It has the same form. This region signs no call with it.")
                    .optional();
    private static final NestedKey<List<String>> ACCOUNTS =
            NestedKey.words(
                    "accounts",
                    BucketAccounts::accountsOf,
                    "The accounts whose tables may have replicas in both regions.");
    private static final NestedKey<Optional<Path>> AUTHORITY =
            NestedKey.path(
                            "authority",
                            "A PEM file with the certificate authorities to trust for these endpoints, in place of Java's. It is read at the start.")
                    .optional();
    static final List<NestedKey<?>> KEYS =
            List.of(REGION, ENDPOINTS, SECRET, SECOND_SECRET, ACCOUNTS, AUTHORITY);

    static Optional<List<RemoteRegionEntry>> read(ConfigSection top, String key) {
        List<RemoteRegionEntry> all = new ArrayList<>();
        for (ConfigSection section : top.sections(key, REGIONS_MAX)) {
            NestedKey.refuseOthers(section, KEYS);
            RemoteRegionEntry entry =
                    new RemoteRegionEntry(
                            REGION.in(section),
                            ENDPOINTS.in(section),
                            SECRET.in(section),
                            SECOND_SECRET.in(section),
                            ACCOUNTS.in(section),
                            AUTHORITY.in(section));
            if (all.stream().anyMatch(other -> other.region.equals(entry.region))) {
                throw section.refuse(REGION.key(), entry.region + " is listed twice");
            }
            if (isSecretOfAny(entry.secret, all)) {
                throw section.refuse(SECRET.key(), REUSED);
            }
            if (entry.secondSecret.filter(second -> isSecretOfAny(second, all)).isPresent()) {
                throw section.refuse(SECOND_SECRET.key(), REUSED);
            }
            if (entry.authority.isPresent()
                    && entry.endpoints.stream().anyMatch(url -> url.getScheme().equals("http"))) {
                throw section.refuse(AUTHORITY.key(), "needs endpoints that all use https");
            }
            all.add(entry);
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(all));
    }

    private static boolean isSecretOfAny(String secret, List<RemoteRegionEntry> entries) {
        return entries.stream().anyMatch(entry -> entry.acceptedSecrets().contains(secret));
    }

    private static List<URI> endpointsOf(List<String> words) {
        if (words.size() > ENDPOINTS_MAX) {
            throw new ConfigException("at most " + ENDPOINTS_MAX + " URLs are allowed");
        }
        List<URI> urls = words.stream().map(String::strip).map(CallTarget::endpointOf).toList();
        if (urls.stream()
                .anyMatch(url -> url.getUserInfo() != null || url.getPath().length() > 1)) {
            throw new ConfigException("expected URLs without a user and a path");
        }
        return urls;
    }

    private static String secretOf(String text) {
        if (text.length() < SECRET_LENGTH_MIN) {
            throw new ConfigException("has fewer than " + SECRET_LENGTH_MIN + " characters");
        }
        return text;
    }

    /** Returns the secrets with which that region may sign its calls, {@link #secret} first. */
    public List<String> acceptedSecrets() {
        return Stream.concat(Stream.of(secret), secondSecret.stream()).toList();
    }

    /**
     * Returns whether an account may replicate with this region. The cluster's internal accounts
     * are not numeric, and are never allowed.
     */
    public boolean allows(String accountId) {
        return accounts.isEmpty()
                ? BucketAccounts.ACCOUNT.matcher(accountId).matches()
                : accounts.contains(accountId);
    }

    /**
     * Reads the PEM file of the trusted certificate authorities.
     *
     * @throws ConfigException if the file cannot be read
     */
    public Optional<String> authorityText() {
        return authority.map(TextFile::read);
    }

    @Override
    public String toString() {
        return "%s: %s, accounts %s%s"
                .formatted(
                        region,
                        endpoints,
                        accounts,
                        authority.map(file -> ", authority " + file).orElse(""));
    }
}
