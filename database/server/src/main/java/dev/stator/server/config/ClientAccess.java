package dev.stator.server.config;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How clients reach the server, and how they are authenticated.
 *
 * @param identities the initial access keys and policies
 * @param source the file from which the identities are reloaded when it changes; empty if they are
 *     fixed
 * @param region the cluster's region; empty to use the region for which each client signs
 * @param tls the server's certificate and key; empty for plain HTTP
 * @param console whether a router serves the console
 */
public record ClientAccess(
        Identities identities,
        Optional<CredentialsFile> source,
        Optional<String> region,
        Optional<TlsFiles> tls,
        boolean console,
        WebOrigins origins,
        HostNames hosts,
        TrustedProxies proxies) {
    public static final String DEFAULT_REGION = "us-east-1";

    private static final int REGION_LENGTH_MAX = 40;

    /** Any access key is accepted, for any region, over plain HTTP. */
    public static final ClientAccess OPEN =
            new ClientAccess(
                    Identities.anyKey(PolicyMode.ENFORCE, CredentialRules.LENIENT),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());

    /** Creates an access configuration that serves the console. */
    public ClientAccess(
            Identities identities,
            Optional<Path> credentialsFile,
            Optional<String> region,
            Optional<TlsFiles> tls) {
        this(
                identities,
                credentialsFile.map(CredentialsFile::at),
                region,
                tls,
                true,
                WebOrigins.ANY,
                HostNames.NONE,
                TrustedProxies.NONE);
    }

    /** Reads the file of credentials, if the settings name one. */
    static ClientAccess of(Settings settings) {
        Optional<Path> file = settings.get(Setting.CREDENTIALS_FILE);
        if (file.isPresent() && settings.has(Setting.POLICY_MODE)) {
            throw new ConfigException(
                    PolicyMode.KEY + " belongs in the credentials file, " + file.get());
        }
        CredentialRules rules = rulesOf(settings);
        Optional<CredentialsFile> source =
                file.map(CredentialsFile::at)
                        .or(() -> settings.get(Setting.CREDENTIALS))
                        .map(it -> it.withRules(rules));
        return new ClientAccess(
                source.map(it -> it.load(_ -> {}))
                        .orElse(Identities.anyKey(settings.get(Setting.POLICY_MODE), rules)),
                source,
                settings.get(Setting.REGION),
                settings.get(Setting.TLS),
                settings.get(Setting.CONSOLE),
                settings.get(Setting.ALLOWED_ORIGINS),
                settings.get(Setting.ALLOWED_HOSTS),
                settings.get(Setting.TRUSTED_PROXIES));
    }

    private static CredentialRules rulesOf(Settings settings) {
        return new CredentialRules(
                Stream.of(
                                settings.get(Setting.REGION).stream(),
                                settings.get(Setting.REGIONS).stream(),
                                settings.get(Setting.PEERS).stream().map(RemoteRegionEntry::region))
                        .flatMap(names -> names)
                        .toList(),
                settings.get(Setting.STRICT));
    }

    /** Returns the initial access keys. An empty list means that any key is accepted. */
    public List<Credential> credentials() {
        return identities.keys();
    }

    public ClientAccess inRegion(String name) {
        return new ClientAccess(
                identities, source, Optional.of(name), tls, console, origins, hosts, proxies);
    }

    public ClientAccess withoutConsole() {
        return new ClientAccess(identities, source, region, tls, false, origins, hosts, proxies);
    }

    /**
     * Returns the test of a Host header. A loopback address is all that protects a server without
     * credentials, and any site can point its own name there (DNS rebinding). Other servers test
     * names only if some are listed.
     */
    public Predicate<String> hostsAt(Endpoint listener) {
        InetAddress address = listener.resolve().getAddress();
        boolean isExposed =
                credentials().isEmpty() && address != null && address.isLoopbackAddress();
        return isExposed || !hosts.listed().isEmpty()
                ? header -> hosts.accepts(header, listener.host())
                : _ -> true;
    }

    /** Returns the configured region, or else the default one. */
    public String regionName() {
        return region.orElse(DEFAULT_REGION);
    }

    /** Returns the region to put in ARNs for a client that has signed for the given region. */
    public String regionFor(String signed) {
        return region.isEmpty() && isRegion(signed) ? signed : regionName();
    }

    /**
     * Returns whether a text is valid as the region of an ARN. This runs for every request, so it
     * avoids a regular expression.
     */
    private static boolean isRegion(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isLetter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            if (!isLetter && !(c >= '0' && c <= '9') && c != '-') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= REGION_LENGTH_MAX;
    }
}
