package dev.stator.interchange.json;

/**
 * What the body of an error tells. Either part may be empty.
 *
 * @param type without its name space
 */
public record ErrorAnswer(String type, String message) {
    public static ErrorAnswer of(byte[] body) {
        Json error = Json.of(body).orElse(Json.missing());
        String type = error.member("__type").text();
        // The API has both spellings, whatever the operation.
        return new ErrorAnswer(
                type.substring(type.indexOf('#') + 1),
                error.member("message").textOr(error.member("Message").text()));
    }
}
