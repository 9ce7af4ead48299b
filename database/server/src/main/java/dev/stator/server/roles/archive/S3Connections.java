package dev.stator.server.roles.archive;

import dev.stator.interchange.Proxy;
import dev.stator.server.security.tls.CertificateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/** Opens connections with the certificate authorities and the proxy that the environment names. */
final class S3Connections extends Authenticator implements UrlConnectionFactory {
    private static final int CONNECT_MILLIS_MAX = 5_000;
    private static final int READ_TIMEOUT_MILLIS = 20_000;

    private final Map<String, String> environment;
    private final @Nullable SSLSocketFactory sockets;

    S3Connections(Map<String, String> environment) {
        // The SDK's own client sends https through HTTP_PROXY, and installations rely on that.
        this.environment = Proxy.withHttpsByHttp(environment);
        String bundle = environment.getOrDefault("AWS_CA_BUNDLE", "");
        try {
            sockets = bundle.isBlank() ? null : trusting(Path.of(bundle));
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("AWS_CA_BUNDLE cannot be read: " + e);
        }
    }

    /**
     * Trusts the bundle in addition to Java's authorities, so that a private store and Amazon S3
     * can both be used.
     */
    private static SSLSocketFactory trusting(Path bundle)
            throws IOException, GeneralSecurityException {
        String pem = Files.readString(bundle, StandardCharsets.ISO_8859_1);
        List<X509Certificate> authorities = new ArrayList<>(CertificateFile.parse(pem, bundle));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init((KeyStore) null);
        authorities.addAll(
                List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()));
        return CertificateFile.trusting(authorities);
    }

    @Override
    public HttpURLConnection createConnection(URI uri) {
        try {
            Proxy proxy = Proxy.of(uri, environment).orElse(null);
            HttpURLConnection connection =
                    proxy == null
                            ? (HttpURLConnection) uri.toURL().openConnection()
                            : through(proxy, uri);
            if (sockets != null && connection instanceof HttpsURLConnection encrypted) {
                encrypted.setSSLSocketFactory(sockets);
            }
            connection.setConnectTimeout(CONNECT_MILLIS_MAX);
            connection.setReadTimeout(READ_TIMEOUT_MILLIS);
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private HttpURLConnection through(Proxy proxy, URI uri) throws IOException {
        var address = InetSocketAddress.createUnresolved(proxy.host(), proxy.port());
        var route = new java.net.Proxy(java.net.Proxy.Type.HTTP, address);
        var connection = (HttpURLConnection) uri.toURL().openConnection(route);
        if (connection instanceof HttpsURLConnection) {
            connection.setAuthenticator(
                    this); // A header would go through the tunnel, to the store.
        } else if (!proxy.userInfo().isEmpty()) {
            connection.setRequestProperty("Proxy-Authorization", proxy.basicCredentials());
        }
        return connection;
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        return Proxy.of(URI.create(getRequestingURL().toString()), environment)
                .map(proxy -> proxy.userInfo().split(":", 2))
                .filter(user -> user.length == 2 && getRequestorType() == RequestorType.PROXY)
                .map(user -> new PasswordAuthentication(user[0], user[1].toCharArray()))
                .orElse(null);
    }
}
