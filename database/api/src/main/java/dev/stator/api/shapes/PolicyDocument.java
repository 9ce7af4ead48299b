package dev.stator.api.shapes;

/**
 * A resource-based policy that was read and found in order.
 *
 * @param text as the service gives it back: without white space, members in a fixed order
 * @param denies whether a statement has the effect Deny
 */
public record PolicyDocument(String text, boolean denies) {
    /** Adds a statement that denies all to every other principal. */
    public PolicyDocument onlyFor(String principalArn) {
        // Without credentials, a client chooses its name.
        String arn = principalArn.replaceAll("[^\\w+=,.@:/-]", "?");
        String denial =
                """
                {"Effect":"Deny","Principal":"*","Action":"dynamodb:*","Resource":"*",\
                "Condition":{"StringNotLike":{"aws:PrincipalArn":"%s"}}}\
                """
                        .formatted(arn);
        // The stored form ends with its statements.
        return new PolicyDocument(
                text.substring(0, text.lastIndexOf(']')) + "," + denial + "]}", true);
    }
}
