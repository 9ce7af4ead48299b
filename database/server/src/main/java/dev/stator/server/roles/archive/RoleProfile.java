package dev.stator.server.roles.archive;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * A profile of AWS's configuration files, which may assume a role. If the SDK finds no region for
 * that, it calls sts.amazonaws.com, whatever endpoint the environment names.
 */
record RoleProfile(ProfileFile file, String name) {
    private boolean namesEndpoint(Profile profile) {
        return profile.property("endpoint_url")
                .or(() ->
                        profile.property("services")
                                .flatMap(section -> file.getSection("services", section))
                                .flatMap(section -> section.property("sts.endpoint_url")))
                .isPresent();
    }

    /**
     * Refuses a profile whose token or signed call would go to Amazon against the operator's will.
     *
     * @param findsRegion whether the SDK finds a region outside the profile
     */
    void refuseWithoutRegion(BooleanSupplier findsRegion) {
        for (Profile profile : roles()) {
            // For a web identity, the SDK does not look at the profile's own region.
            boolean usesOwnRegion =
                    profile.property("region").isPresent()
                            && profile.property("web_identity_token_file").isEmpty();
            if (!usesOwnRegion && !findsRegion.getAsBoolean()) {
                throw refusal(profile.name(), "AWS_REGION");
            }
        }
    }

    /**
     * Returns whether the SDK takes its endpoint for STS from this profile, if AWS_PROFILE names
     * it.
     */
    boolean hasEndpoint() {
        return file.profile(name).filter(this::namesEndpoint).isPresent();
    }

    /** Refuses a role with an endpoint of its own, where the SDK knows none. */
    void refuseIgnoredEndpoint() {
        if (roles().stream().anyMatch(this::namesEndpoint)) {
            throw refusal(name, "AWS_ENDPOINT_URL_STS");
        }
    }

    private Set<Profile> roles() {
        Set<Profile> chain = new LinkedHashSet<>();
        Optional<Profile> next = file.profile(name);
        while (next.isPresent()
                && next.get().property("role_arn").isPresent()
                && chain.add(next.get())) {
            next = next.get().property("source_profile").flatMap(file::profile);
        }
        return chain;
    }

    private static IllegalArgumentException refusal(String profile, String variable) {
        return new IllegalArgumentException(
                "the profile '%s' would assume its role at Amazon, and not at the endpoint that you named; set %s"
                        .formatted(profile, variable));
    }
}
