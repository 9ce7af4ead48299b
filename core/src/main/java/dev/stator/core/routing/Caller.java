package dev.stator.core.routing;

/**
 * Who sends a request.
 *
 * @param accountId twelve digits; tables belong to an account
 * @param accessKeyId the key that has signed the request, or {@link #INTERNAL_KEY}
 * @param region the one that the caller believes to speak to, as ARNs name it
 */
public record Caller(String accountId, String accessKeyId, String region) {
    /**
     * Stands for the server itself. No client has it: a signature's key ends at its first slash.
     */
    public static final String INTERNAL_KEY = "/internal";
}
