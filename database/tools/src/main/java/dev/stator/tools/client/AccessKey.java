package dev.stator.tools.client;

/**
 * An AWS access key.
 *
 * @param sessionToken comes with a temporary key; empty without one
 */
public record AccessKey(String id, String secret, String sessionToken) {
    /** A server without configured credentials accepts it. */
    public static final AccessKey ANY = new AccessKey("any", "any", "");

    /** Returns whether the parts that are sent in headers have no control character. */
    public boolean fitsInHeaders() {
        return (id + sessionToken).chars().noneMatch(Character::isISOControl);
    }

    /** Omits the secret and the session token. */
    @Override
    public String toString() {
        return "AccessKey[" + id + "]";
    }
}
