package dev.stator.server.config;

import dev.stator.interchange.Proxy;
import dev.stator.interchange.UserInput;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a function or a queue is, and how it is called.
 *
 * @param url may hold a password or a token, and is never printed
 * @param signingKey signs each call
 * @param region the signing region, if it differs from the default
 */
public record CallTarget(
        URI url,
        Optional<Credential> signingKey,
        Optional<String> region,
        Optional<Path> authority,
        Optional<Proxy> proxy) {
    private static final String FROM_ENVIRONMENT = "environment";

    private static final NestedKey<Optional<String>> ACCESS_KEY_ID =
            NestedKey.text(
                            "accessKeyId",
                            CredentialForms.ACCESS_KEY,
                            "Sign each call with this key, by Signature Version 4.")
                    .optional();
    private static final NestedKey<Optional<String>> SECRET_ACCESS_KEY =
            NestedKey.text("secretAccessKey", CredentialForms.SECRET, "Its secret.").optional();
    private static final NestedKey<Optional<String>> REGION =
            NestedKey.text(
                            "region",
                            RegionNames::region,
                            "Sign for this region. By default, a function's calls are signed for the stream's region, and a queue's for the region in its ARN.")
                    .optional();
    private static final NestedKey<Optional<Path>> AUTHORITY =
            NestedKey.path(
                            "authority",
                            "A PEM file with the certificate authorities to trust for this URL, in place of Java's. A changed file takes effect within two seconds.")
                    .optional();
    static final NestedKey<Optional<String>> PROXY =
            NestedKey.text(
                            "proxy",
                            text -> text,
                            "Call through this HTTP proxy: http://[USER:PASSWORD@]HOST[:PORT]. The word 'environment' follows HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as for S3.")
                    .optional();

    /** The keys that may accompany {@code url}. */
    static final List<NestedKey<?>> KEYS =
            List.of(ACCESS_KEY_ID, SECRET_ACCESS_KEY, REGION, AUTHORITY, PROXY);

    /** Returns a target that needs nothing but its URL. */
    public static CallTarget at(URI url) {
        return new CallTarget(
                url, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    static CallTarget read(ConfigSection section, URI url) {
        CallTarget target =
                new CallTarget(
                        url,
                        signingKeyOf(section, url),
                        REGION.in(section),
                        AUTHORITY.in(section),
                        proxyIn(section, url));
        if (target.region.isPresent() && target.signingKey.isEmpty()) {
            throw section.refuse(REGION.key(), "is for signing, and needs accessKeyId");
        }
        if (target.authority.isPresent() && !target.isEncrypted()) {
            throw section.refuse(AUTHORITY.key(), "needs a url with https");
        }
        return target;
    }

    /** Parses a URL. The error does not quote it, because it may hold a secret. */
    static URI urlOf(String text) {
        try {
            URI url = new URI(text);
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            if (isHttp && url.getHost() != null && url.getPort() <= Endpoint.PORT_MAX) {
                return URI.create(url.toASCIIString());
            }
        } catch (URISyntaxException _) {
            // The error below names the expected form.
        }
        throw new ConfigException(
                "expected a URL such as http://10.0.0.9:3002" + UserInput.hostAdvice(text));
    }

    static Optional<Proxy> proxyIn(ConfigSection section, URI url) {
        return section.parsed(PROXY.key(), text -> proxyOf(text, url, System.getenv()))
                .flatMap(it -> it);
    }

    private static Optional<Credential> signingKeyOf(ConfigSection section, URI url) {
        Optional<String> id = ACCESS_KEY_ID.in(section);
        Optional<String> secret = SECRET_ACCESS_KEY.in(section);
        if (id.isPresent() != secret.isPresent()) {
            throw section.missing((id.isPresent() ? SECRET_ACCESS_KEY : ACCESS_KEY_ID).key());
        }
        if (id.isPresent() && url.getUserInfo() != null) {
            throw section.refuse(ACCESS_KEY_ID.key(), "contradicts the password in url");
        }
        return id.map(given ->
                new Credential(given, secret.orElseThrow(), Credential.DEFAULT_ACCOUNT_ID));
    }

    /** Parses a proxy setting. The error does not quote it, because it may hold a password. */
    static Optional<Proxy> proxyOf(String text, URI url, Map<String, String> environment) {
        if (text.equals(FROM_ENVIRONMENT)) {
            try {
                return Proxy.of(url, Proxy.withHttpsByHttp(environment));
            } catch (IllegalArgumentException e) {
                throw new ConfigException(String.valueOf(e.getMessage()));
            }
        }
        // Without the scheme, a word such as "none" would be taken for a host.
        Optional<Proxy> proxy = Proxy.parse(text).filter(_ -> text.contains("://"));
        if (proxy.isEmpty()) {
            throw new ConfigException(
                    "expected http://[USER:PASSWORD@]HOST[:PORT], or the word " + FROM_ENVIRONMENT);
        }
        return proxy;
    }

    static URI endpointOf(String text) {
        URI url = urlOf(text);
        if (url.getRawQuery() != null || url.getRawFragment() != null) {
            throw new ConfigException("expected a URL without ? and #");
        }
        return url;
    }

    public boolean isEncrypted() {
        return url.getScheme().equals("https");
    }

    /**
     * Reads the PEM file of the trusted certificate authorities.
     *
     * @throws ConfigException if the file cannot be read
     */
    public Optional<String> authorityText() {
        return authority.map(TextFile::read);
    }

    /** Describes all settings except the URL, without secrets. */
    String describeOptions() {
        return (signingKey.isPresent() ? "signed" : "not signed")
                + region.map(name -> " for " + name).orElse("")
                + authority.map(file -> ", authority " + file).orElse("")
                + proxy.map(via -> ", proxy " + via).orElse("");
    }

    @Override
    public String toString() {
        return serverOf(url) + ", " + describeOptions();
    }

    /** Returns only the scheme, host and port, because the rest of a URL may hold a token. */
    static String serverOf(URI url) {
        return url.getScheme()
                + "://"
                + url.getHost()
                + (url.getPort() < 0 ? "" : ":" + url.getPort());
    }
}
