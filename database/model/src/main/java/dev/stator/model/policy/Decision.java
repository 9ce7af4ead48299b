package dev.stator.model.policy;

/**
 * The result of evaluating the policies for a request.
 *
 * @param kind of the policy that has decided, or that lacks an Allow
 * @param statement names the policy and the statement that has decided; empty if none has
 */
public record Decision(Effect effect, Policy.Kind kind, String statement) {
    public enum Effect {
        ALLOWED,
        EXPLICIT_DENY,
        IMPLICIT_DENY
    }

    public boolean allows() {
        return effect == Effect.ALLOWED;
    }

    /** Returns the message of a denial, in DynamoDB's words. */
    public String denial(AccessRequest request) {
        String why =
                effect == Effect.EXPLICIT_DENY
                        ? "with an explicit deny in " + aPolicy()
                        : "because " + reason(request);
        return "User: %s is not authorized to perform: %s on resource: %s %s"
                .formatted(request.principal().arn(), request.action(), request.resource(), why);
    }

    /** Returns the reason for an operator, with the deciding statement. */
    public String reason(AccessRequest request) {
        if (effect == Effect.IMPLICIT_DENY) {
            return "no " + policy() + " allows the " + request.action() + " action";
        }
        if (statement.isEmpty()) {
            return request.isOperatorAction()
                    ? "the key is an operator's"
                    : "a principal without policies has all rights in its account";
        }
        return (allows() ? "Allow in " : "Deny in ") + aPolicy() + ": " + statement;
    }

    private String aPolicy() {
        return (kind == Policy.Kind.IDENTITY ? "an " : "a ") + policy();
    }

    private String policy() {
        return switch (kind) {
            case IDENTITY -> "identity-based policy";
            case SESSION -> "session policy";
            case RESOURCE -> "resource-based policy";
        };
    }
}
