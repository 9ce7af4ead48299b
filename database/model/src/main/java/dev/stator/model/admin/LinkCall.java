package dev.stator.model.admin;

import java.util.List;
import java.util.Optional;

/** The calls about the links to other regions. */
public sealed interface LinkCall<A> extends OperatorCall<A> {
    /**
     * Pauses or resumes a link, in both directions. It is answered once all routers follow it.
     *
     * @param region empty for all other regions
     */
    record PauseReplication(Optional<String> region, boolean paused) implements LinkCall<Links> {}

    record Links(List<Link> links) {}

    /**
     * @param paused in this region; the other one may have paused the link too
     */
    record Link(String region, boolean paused) {}
}
