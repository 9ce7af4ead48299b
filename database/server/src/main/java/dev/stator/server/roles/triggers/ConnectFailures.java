package dev.stator.server.roles.triggers;

import dev.stator.server.network.outbound.ClientConnection;
import java.io.IOException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;

/**
 * Describes why a call has not reached its server. Clients see the text, so it names no address.
 */
final class ConnectFailures {
    private ConnectFailures() {}

    /**
     * @param subject such as "the function"
     */
    static String causeOf(String subject, IOException failure) {
        return switch (failure) {
            case SSLException tls when tls.getCause() instanceof CertificateException ->
                    subject + "'s certificate is not trusted, has expired, or is for another name";
            case SSLException tls when !(tls.getCause() instanceof IOException) ->
                    subject + " is unreachable: the TLS handshake fails";
            case ClientConnection.ProxyException _ ->
                    subject + " is unreachable: " + failure.getMessage();
            default -> subject + " is unreachable";
        };
    }
}
