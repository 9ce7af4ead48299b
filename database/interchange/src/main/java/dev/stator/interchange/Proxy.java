package dev.stator.interchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP proxy, as the variables {@code https_proxy}, {@code http_proxy} and {@code no_proxy} name
 * it.
 *
 * @param userInfo name, colon and password; empty where the proxy asks for none
 */
public record Proxy(String host, int port, String userInfo) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    /**
     * Returns the proxy for an endpoint. There is none for this machine, whose loopback a proxy
     * cannot reach.
     *
     * @throws IllegalArgumentException if the variable that applies names no HTTP proxy
     */
    public static Optional<Proxy> of(URI endpoint, Map<String, String> environment) {
        boolean isEncrypted = "https".equalsIgnoreCase(endpoint.getScheme());
        int usualPort = isEncrypted ? HTTPS_PORT : HTTP_PORT;
        String name = isEncrypted ? "https_proxy" : "http_proxy";
        String url = variable(name, environment);
        String host = withoutBrackets(endpoint.getHost().toLowerCase(Locale.ROOT));
        if (url.isEmpty() || isLocal(host)) {
            return Optional.empty();
        }
        for (String entry :
                variable("no_proxy", environment).toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
            if (covers(entry, host, endpoint.getPort() < 0 ? usualPort : endpoint.getPort())) {
                return Optional.empty();
            }
        }
        // The message leaves the value out, as it may hold a password.
        return Optional.of(
                parse(url)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        name.toUpperCase(Locale.ROOT)
                                                + " is not of the form http://[NAME:PASSWORD@]HOST[:PORT]"
                                                + UserInput.hostAdvice(url))));
    }

    /** Returns variables in which the proxy for http also serves https, unless that has its own. */
    public static Map<String, String> withHttpsByHttp(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        all.putIfAbsent("HTTPS_PROXY", variable("http_proxy", environment));
        return all;
    }

    /** The name in lower case has precedence, as in curl and Python. */
    private static String variable(String name, Map<String, String> environment) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
                .strip();
    }

    /** Reads {@code http://[NAME:PASSWORD@]HOST[:PORT]}; empty for any other form. */
    public static Optional<Proxy> parse(String url) {
        try {
            URI uri = new URI(url.contains("://") ? url : "http://" + url);
            if (!"http".equalsIgnoreCase(uri.getScheme())
                    || uri.getHost() == null
                    || uri.getPort() > Character.MAX_VALUE) {
                return Optional.empty();
            }
            return Optional.of(
                    new Proxy(
                            uri.getHost(),
                            uri.getPort() < 0 ? HTTP_PORT : uri.getPort(),
                            uri.getUserInfo() == null ? "" : uri.getUserInfo()));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static boolean isLocal(String host) {
        return isWithin(host, "localhost")
                || literal(host)
                        .filter(address ->
                                address.isLoopbackAddress() || address.isAnyLocalAddress())
                        .isPresent();
    }

    /**
     * An entry is a star, a range of addresses, or a host with its subdomains and perhaps a port.
     */
    private static boolean covers(String entry, String host, int port) {
        int slash = entry.indexOf('/');
        if (slash >= 0) {
            return isInRange(host, entry.substring(0, slash), entry.substring(slash + 1));
        }
        String suffix = ":" + port;
        boolean hasPort = entry.endsWith(suffix) && literal(entry).isEmpty();
        String name =
                withoutBrackets(
                        hasPort ? entry.substring(0, entry.length() - suffix.length()) : entry);
        return name.equals("*") || isWithin(host, name.replaceFirst("^\\*?\\.", ""));
    }

    private static boolean isWithin(String host, String domain) {
        return !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
    }

    private static boolean isInRange(String host, String network, String prefixBits) {
        byte[] address = literal(host).map(InetAddress::getAddress).orElse(new byte[0]);
        byte[] first = literal(network).map(InetAddress::getAddress).orElse(new byte[0]);
        if (address.length == 0
                || address.length != first.length
                || !prefixBits.matches("[0-9]{1,3}")) {
            return false;
        }
        int differingBits = new BigInteger(1, address).xor(new BigInteger(1, first)).bitLength();
        return differingBits <= Byte.SIZE * address.length - Integer.parseInt(prefixBits);
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]")
                ? host.substring(1, host.length() - 1)
                : host;
    }

    /** Returns the header line that names the user to the proxy, or nothing. */
    public String authorization() {
        return userInfo.isEmpty() ? "" : "Proxy-Authorization: " + basicCredentials() + "\r\n";
    }

    public String basicCredentials() {
        return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
