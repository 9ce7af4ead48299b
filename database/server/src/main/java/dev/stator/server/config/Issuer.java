package dev.stator.server.config;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import dev.stator.interchange.Proxy;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An issuer of web tokens: an entry of the key {@code issuers}. Reading it calls no server.
 *
 * @param name the claim iss of its tokens
 * @param audiences one at least
 */
public record Issuer(String name, List<String> audiences, KeySource keys) {
    static final Function<String, String> CLAIM_FORM = CredentialForms.visible("a text", 255);

    private static final int AUDIENCES_MAX = 100;
    private static final int RSA_BITS_MIN = 2048;
    private static final int URL_LENGTH_MAX = 2048;

    static final NestedKey<String> NAME =
            NestedKey.text("issuer", CLAIM_FORM, "The claim iss of its tokens.");
    private static final NestedKey<List<String>> AUDIENCE =
            NestedKey.of(
                    "audience",
                    Issuer::audiences,
                    "The claim aud must have this value, or one of a list of up to 100. Add new values at its end, since sessions that began with a single audience have the first.");
    private static final NestedKey<Optional<Path>> KEYS_FILE =
            NestedKey.path(
                            "keysFile",
                            "A JSON Web Key Set with its public keys: RSA of at least 2048 bits, or EC. The file is read again when it changes.")
                    .optional();
    private static final NestedKey<Optional<URI>> KEYS_URL =
            NestedKey.text(
                            "keysUrl",
                            Issuer::url,
                            "In place of keysFile: the https URL of that set. The answer must come within 5 s and without a redirect, and have at most 100 keys and 256 KiB.")
                    .optional();
    private static final NestedKey<Optional<Path>> AUTHORITY =
            NestedKey.path(
                            "authority",
                            "A PEM file with the certificate authorities to trust for keysUrl, in place of Java's. The file is read again when it changes.")
                    .optional();
    static final List<NestedKey<?>> KEYS =
            List.of(NAME, AUDIENCE, KEYS_FILE, KEYS_URL, AUTHORITY, CallTarget.PROXY);

    /** Where the issuer's public keys are. */
    public sealed interface KeySource {}

    public record InFile(JWKSet keys) implements KeySource {}

    /**
     * Keys that are fetched from a URL.
     *
     * @param authorities the trusted certificate authorities; empty to use Java's
     */
    public record AtUrl(URI url, List<X509Certificate> authorities, Optional<Proxy> proxy)
            implements KeySource {
        /** Names only the server, since the rest of a URL may hold a secret. */
        @Override
        public String toString() {
            return CallTarget.serverOf(url);
        }
    }

    static Issuer read(ConfigSection entry, PrincipalReader reader) {
        NestedKey.refuseOthers(entry, KEYS);
        KeySource keys =
                KEYS_URL.in(entry)
                        .map(url -> atUrl(url, entry, reader))
                        .orElseGet(() -> inFile(entry, reader));
        return new Issuer(NAME.in(entry), AUDIENCE.in(entry), keys);
    }

    private static KeySource atUrl(URI url, ConfigSection entry, PrincipalReader reader) {
        if (entry.has(KEYS_FILE.key())) {
            throw entry.refuse(KEYS_FILE.key(), "contradicts " + KEYS_URL.key());
        }
        return new AtUrl(
                url,
                entry.parsed(AUTHORITY.key(), file -> certificates(reader.file(entry, file)))
                        .orElse(List.of()),
                CallTarget.proxyIn(entry, url));
    }

    private static KeySource inFile(ConfigSection entry, PrincipalReader reader) {
        for (String key : List.of(AUTHORITY.key(), CallTarget.PROXY.key())) {
            if (entry.has(key)) {
                throw entry.refuse(key, "needs " + KEYS_URL.key());
            }
        }
        return entry.parsed(
                        KEYS_FILE.key(),
                        file -> new InFile(publicKeys("the file", reader.file(entry, file))))
                .orElseThrow(() ->
                        entry.refuse(KEYS_FILE.key(), "is missing; give it or " + KEYS_URL.key()));
    }

    /** Reads the audiences. A single text is one audience, even if it has a comma. */
    private static Optional<List<String>> audiences(ConfigSection entry, String key) {
        if (!(entry.valueOf(key) instanceof YamlNode.Sequence)) {
            return entry.parsed(key, CLAIM_FORM).map(List::of);
        }
        return entry.parsedWords(
                key,
                words -> {
                    if (words.size() > AUDIENCES_MAX || words.contains("")) {
                        throw new ConfigException(
                                "has an empty entry, or more than " + AUDIENCES_MAX);
                    }
                    return words.stream().map(CLAIM_FORM).toList();
                });
    }

    private static URI url(String text) {
        if (!text.startsWith("https://") || text.length() > URL_LENGTH_MAX) {
            throw new ConfigException(
                    "expected a URL that begins with https://, of up to %d characters"
                            .formatted(URL_LENGTH_MAX));
        }
        return CallTarget.urlOf(text);
    }

    private static List<X509Certificate> certificates(String pem) {
        List<X509Certificate> found;
        try {
            found =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(
                                    new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)))
                            .stream()
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (CertificateException _) {
            found = List.of();
        }
        if (found.isEmpty()) {
            throw new ConfigException("the file has no PEM certificate, or a damaged one");
        }
        return found;
    }

    /**
     * Returns the public keys of a JSON Web Key Set that can verify a token.
     *
     * @param source the prefix of error messages
     * @throws ConfigException if there is none
     */
    public static JWKSet publicKeys(String source, String json) {
        List<JWK> keys;
        try {
            keys =
                    JWKSet.parse(json).toPublicJWKSet().getKeys().stream()
                            .filter(key ->
                                    key.getKeyUse() == null
                                            || key.getKeyUse().equals(KeyUse.SIGNATURE))
                            .filter(key ->
                                    key instanceof ECKey
                                            || (key instanceof RSAKey
                                                    && key.size() >= RSA_BITS_MIN))
                            .toList();
        } catch (ParseException | RuntimeException _) {
            // The library throws unchecked exceptions on some malformed texts.
            throw new ConfigException(
                    source
                            + " is not a JSON Web Key Set"
                            + (json.contains("\"jwks_uri\"") ? "; its jwks_uri names one" : ""));
        }
        if (keys.isEmpty()) {
            throw new ConfigException(
                    "%s has no EC key, and no RSA key of at least %d bits, for signatures"
                            .formatted(source, RSA_BITS_MIN));
        }
        return new JWKSet(keys);
    }
}
