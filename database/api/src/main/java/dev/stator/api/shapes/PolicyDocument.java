package dev.stator.api.shapes;

/**
 * A resource-based policy that was parsed and validated.
 *
 * @param text as DynamoDB returns it: without white space, members in a fixed order
 * @param denies whether a statement has the effect Deny
 */
public record PolicyDocument(String text, boolean denies) {
    /** Adds a statement that denies all to every other principal. */
    public PolicyDocument onlyFor(String principalArn) {
        // Without configured credentials a client chooses its own name, so it must be sanitized.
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
