package dev.stator.server.config;

import dev.stator.core.wire.ThrottlingMode;

/** Reads the mode of throttling, as the flag and the file have it. */
public final class ThrottlingModes {
    private ThrottlingModes() {}

    public static ThrottlingMode parse(String text) {
        return ThrottlingMode.named(text)
                .orElseThrow(() ->
                        new ConfigException(
                                "'" + text + "' is not one of off, report, provisioned"));
    }
}
