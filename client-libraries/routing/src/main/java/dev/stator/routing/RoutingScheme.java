package dev.stator.routing;

import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.http.auth.spi.scheme.AuthScheme;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.Identity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;

/**
 * Chooses a request's node just before the request is signed. Signing is the only step of the SDK
 * that runs again for a retry and may still change the address.
 */
final class RoutingScheme<T extends Identity> implements AuthScheme<T>, HttpSigner<T> {
    private final AuthScheme<T> usual;
    private final Calls calls;

    RoutingScheme(AuthScheme<T> usual, Calls calls) {
        this.usual = usual;
        this.calls = calls;
    }

    @Override
    public String schemeId() {
        return usual.schemeId();
    }

    @Override
    public IdentityProvider<T> identityProvider(IdentityProviders providers) {
        return usual.identityProvider(providers);
    }

    @Override
    public HttpSigner<T> signer() {
        return this;
    }

    @Override
    public SignedRequest sign(SignRequest<? extends T> request) {
        return usual.signer()
                .sign(request.toBuilder().request(calls.route(request.request())).build());
    }

    @Override
    public CompletableFuture<AsyncSignedRequest> signAsync(AsyncSignRequest<? extends T> request) {
        return usual.signer()
                .signAsync(request.toBuilder().request(calls.route(request.request())).build());
    }
}
