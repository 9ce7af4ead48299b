package dev.stator.server.roles.archive;

import java.util.HashSet;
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
    /**
     * Refuses a profile whose token or signed call would go to Amazon against the operator's will.
     *
     * @param findsRegion whether the SDK finds a region outside the profile
     */
    void refuseWithoutRegion(BooleanSupplier findsRegion) {
        Set<String> seen = new HashSet<>();
        Optional<Profile> next = file.profile(name);
        while (next.isPresent()
                && next.get().property("role_arn").isPresent()
                && seen.add(next.get().name())) {
            Profile profile = next.get();
            // For a web identity, the SDK does not look at the profile's own region.
            boolean usesOwnRegion =
                    profile.property("region").isPresent()
                            && profile.property("web_identity_token_file").isEmpty();
            if (!usesOwnRegion && !findsRegion.getAsBoolean()) {
                throw new IllegalArgumentException(
                        "the profile '%s' would assume its role at Amazon, and not at the endpoint that the environment names; set AWS_REGION"
                                .formatted(profile.name()));
            }
            next = profile.property("source_profile").flatMap(file::profile);
        }
    }
}
