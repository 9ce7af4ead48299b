package dev.stator.server.config;

import java.util.Locale;

/** What happens to a request that the policies deny. */
public enum PolicyMode {
    ENFORCE,

    /** The request is served, and the denial is logged. */
    LOG;

    static final String KEY = "policyMode";

    static PolicyMode parse(String text) {
        return ConfigSection.oneOf(text, values(), mode -> mode.name().toLowerCase(Locale.ROOT));
    }
}
