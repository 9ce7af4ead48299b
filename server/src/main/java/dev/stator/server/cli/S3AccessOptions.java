package dev.stator.server.cli;

import dev.stator.server.config.S3Access;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;

/** The flags that say how requests to the archive's bucket are signed and addressed. */
final class S3AccessOptions {
    private final OptionSpec profile =
            name("--archive-profile", "Sign for the archive's bucket with this AWS profile.");
    private final OptionSpec region =
            name("--archive-region", "The region of the archive's bucket.");
    private final OptionSpec addressing =
            OptionSpec.builder("--archive-addressing")
                    .type(S3Access.Addressing.class)
                    .converters(SharedOptions.converter(S3Access.Addressing::parse))
                    .paramLabel("STYLE")
                    .description(
                            "Name the archive's bucket in the URL's 'path' or 'host'. Default: path with an endpoint.")
                    .build();

    private static OptionSpec name(String flag, String description) {
        return OptionSpec.builder(flag)
                .type(String.class)
                .converters(SharedOptions.converter(S3Access::name))
                .paramLabel("NAME")
                .description(description)
                .build();
    }

    List<OptionSpec> options() {
        return List.of(profile, region, addressing);
    }

    S3Access given() {
        return new S3Access(
                Optional.ofNullable(profile.getValue()),
                Optional.ofNullable(region.getValue()),
                Optional.ofNullable(addressing.getValue()));
    }
}
