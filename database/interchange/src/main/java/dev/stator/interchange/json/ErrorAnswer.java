package dev.stator.interchange.json;

/**
 * The type and message in the body of an error response. Either may be empty.
 *
 * @param type the error's name without its namespace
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
