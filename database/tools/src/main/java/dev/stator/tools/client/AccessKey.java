package dev.stator.tools.client;

/**
 * What signs a request.
 *
 * @param sessionToken comes with a temporary key; empty without one
 */
public record AccessKey(String id, String secret, String sessionToken) {
    /** A server without configured credentials accepts it. */
    public static final AccessKey ANY = new AccessKey("any", "any", "");

    /** Leaves out what is secret. */
    @Override
    public String toString() {
        return "AccessKey[" + id + "]";
    }
}
