package dev.stator.core.operations.api;

/** A request of one of the operations on the tags and the policy of a resource. */
public sealed interface ResourceRequest extends ApiRequest
        permits TagResourceRequest,
                UntagResourceRequest,
                ListTagsOfResourceRequest,
                PutResourcePolicyRequest,
                GetResourcePolicyRequest,
                DeleteResourcePolicyRequest {}
