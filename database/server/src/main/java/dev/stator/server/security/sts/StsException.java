package dev.stator.server.security.sts;

/** An error of a client that STS has and DynamoDB lacks. Its status is 400. */
public final class StsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;

    StsException(String code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    static StsException invalidToken(String message) {
        return new StsException("InvalidIdentityToken", message);
    }

    public String code() {
        return code;
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
