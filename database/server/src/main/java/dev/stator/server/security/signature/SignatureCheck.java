package dev.stator.server.security.signature;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes a request's signature, and compares it with the given one. It keeps the parsed form of
 * the last credential and list of headers, since most requests repeat them. Owned by one thread.
 */
final class SignatureCheck {
    /** Each name is looked up among all headers. */
    private static final int SIGNED_HEADERS_MAX = 100;

    private final SigningCrypto crypto = new SigningCrypto();
    private final CanonicalText canonical = new CanonicalText();
    private final CanonicalText toSign = new CanonicalText();
    private final CanonicalText expected = new CanonicalText();
    private String headerNames = "";
    private List<String> signedHeaders = List.of();
    private @Nullable ParsedCredential credential;

    private record ParsedCredential(
            String text, CredentialScope scope, String scopeText, SigningCrypto.Scope keyScope) {}

    /** Returns the names of the signed headers, sorted and in lower case. */
    List<String> signedHeaders(Signature signature) {
        if (!signature.signedHeaders().equals(headerNames)) {
            List<String> names = CanonicalRequest.signedHeaders(signature.signedHeaders());
            if (names.size() > SIGNED_HEADERS_MAX) {
                throw SigV4Verifier.invalid(
                        "SignedHeaders names more than " + SIGNED_HEADERS_MAX + " headers.");
            }
            headerNames = signature.signedHeaders();
            signedHeaders = names;
        }
        return signedHeaders;
    }

    CredentialScope scope(Signature signature) {
        return credential(signature).scope;
    }

    private ParsedCredential credential(Signature signature) {
        if (credential == null || !credential.text.equals(signature.credential())) {
            CredentialScope scope = CredentialScope.parse(signature.credential());
            SigningCrypto.Scope keyScope =
                    new SigningCrypto.Scope(
                            scope.accessKeyId(), scope.date(), scope.region(), scope.service());
            credential =
                    new ParsedCredential(signature.credential(), scope, scope.toString(), keyScope);
        }
        return credential;
    }

    /** Throws DynamoDB's error unless the secret gives this signature. */
    void verify(SignedMessage message, QueryString query, Signature signature, String secret) {
        ParsedCredential claimed = credential(signature);
        byte[] bodyHash = crypto.sha256(message.body(), message.bodyOffset(), message.bodyLength());
        CanonicalRequest.append(
                message, query, signedHeaders(signature), bodyHash, canonical.clear());
        toSign.clear()
                .append(SigV4Verifier.ALGORITHM + "\n")
                .append(signature.date())
                .append('\n')
                .append(claimed.scopeText)
                .append('\n')
                .appendHex(crypto.sha256(canonical.bytes(), 0, canonical.length()));
        expected.clear().appendHex(crypto.sign(toSign, secret, claimed.keyScope));
        // The comparison takes the same time wherever the two differ.
        if (!MessageDigest.isEqual(
                Arrays.copyOf(expected.bytes(), expected.length()),
                signature.hexSignature().getBytes(ISO_8859_1))) {
            throw SigV4Verifier.invalid(
                    "The request signature we calculated does not match the signature you"
                            + " provided. Check your AWS Secret Access Key and signing method."
                            + " Consult the service documentation for details.\n\n"
                            + "The Canonical String for this request should have been\n'"
                            + canonical
                            + "'\n\nThe String-to-Sign should have been\n'"
                            + toSign
                            + "'\n");
        }
    }
}
