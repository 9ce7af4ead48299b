package dev.stator.router.routing;

import dev.stator.api.catalogue.RequestContext;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;

/** What authorization knows of a request, and how it resumes or ends that request. */
interface GatedRequest extends RequestContext {
    Caller caller();

    /** Returns whether the request only asks for its decisions, and must have no effect. */
    boolean isDryRun();

    /** Runs a step of the operation, unless the request has ended. */
    void step(Runnable step);

    boolean hasEnded();

    /** Ends the request with an error that needs no decision. */
    void refuse(ApiError error);

    /** Reports a decision to the sender of the request. */
    void decided(AccessRequest request, Decision decision, boolean isEnforced);
}
