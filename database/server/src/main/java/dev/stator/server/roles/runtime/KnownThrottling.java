package dev.stator.server.roles.runtime;

import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the throttling of a process for its routers and shards. Any thread may use it. */
public final class KnownThrottling implements Supplier<Throttling> {
    private static final Logger LOG = LoggerFactory.getLogger(KnownThrottling.class);

    private final ThrottlingMode configured;
    private final IntSupplier levelInForce;
    private volatile Throttling current;

    public KnownThrottling(ThrottlingMode configured, IntSupplier levelInForce) {
        this.configured = configured;
        this.levelInForce = levelInForce;
        this.current = Throttling.of(configured, ThrottlingSetting.DEFAULT);
    }

    /**
     * Creates the throttling of a process that runs all nodes of its cluster, so that none has an
     * older version.
     */
    public KnownThrottling(ThrottlingMode configured) {
        this(configured, () -> FeatureLevel.HIGHEST);
    }

    @Override
    public Throttling get() {
        return current.atLevel(levelInForce.getAsInt());
    }

    /**
     * Returns the mode from the flag or configuration file. It applies unless the cluster's setting
     * has a mode.
     */
    ThrottlingMode configured() {
        return configured;
    }

    /** Applies the cluster's setting, unless a newer one is known. */
    synchronized void update(ThrottlingSetting setting) {
        if (setting.version() > current.setting().version()) {
            Throttling before = current;
            current = Throttling.of(configured, setting);
            if (current.mode() != before.mode()) {
                logMode(current.mode());
            }
        }
    }

    private void logMode(ThrottlingMode mode) {
        if (configured == ThrottlingMode.OFF || mode == configured) {
            LOG.info("throttling is now '{}'", mode.word());
        } else {
            LOG.warn(
                    "throttling is '{}', not '{}' as configured: the cluster's stored mode wins until 'stator admin throttling --reset'",
                    mode.word(),
                    configured.word());
        }
    }
}
