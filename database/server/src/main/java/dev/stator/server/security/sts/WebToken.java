package dev.stator.server.security.sts;

import static dev.stator.server.security.sts.StsException.invalidToken;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import dev.stator.server.config.Issuer;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A web token that names a known issuer, and is not verified yet. No key or address is taken from
 * it.
 */
record WebToken(Issuer issuer, SignedJWT signed) {
    private static final int SUBJECT_LENGTH_MAX = 255;

    /** The same tolerance as in IAM (user guide, "OIDC federation"). */
    private static final int CLOCK_SKEW_SECONDS_MAX = 300;

    /** The accepted types. Others, such as that of a logout token, do not identify their bearer. */
    private static final Pattern TYPES = Pattern.compile("(?i)(application/)?(jwt|at\\+jwt|jose)");

    private static final String ROLES_CLAIM = "https://aws.amazon.com/roles";
    private static final Set<JWSAlgorithm> ALGORITHMS =
            Set.of(
                    JWSAlgorithm.RS256,
                    JWSAlgorithm.RS384,
                    JWSAlgorithm.RS512,
                    JWSAlgorithm.ES256,
                    JWSAlgorithm.ES384,
                    JWSAlgorithm.ES512);

    /**
     * @param audience the token's first audience that its issuer's entry lists
     */
    record WebIdentity(Issuer issuer, String subject, String audience, SessionTags tags) {}

    static WebToken parse(String token, Map<String, Issuer> issuers) {
        SignedJWT signed;
        String name;
        try {
            signed = SignedJWT.parse(token);
            name = signed.getJWTClaimsSet().getIssuer();
        } catch (ParseException | RuntimeException _) {
            // The library throws unchecked exceptions on some malformed tokens.
            throw malformed();
        }
        Issuer issuer = name == null ? null : issuers.get(name);
        if (issuer == null) {
            throw invalidToken("The credentials file does not name the token's issuer");
        }
        JOSEObjectType type = signed.getHeader().getType();
        if (type != null && !TYPES.matcher(type.getType()).matches()) {
            throw invalidToken("The token's 'typ' must be JWT, at+jwt or JOSE");
        }
        if (!ALGORITHMS.contains(signed.getHeader().getAlgorithm())) {
            throw invalidToken(
                    "The token's 'alg' must be RS256, RS384, RS512, ES256, ES384 or ES512");
        }
        return new WebToken(issuer, signed);
    }

    /**
     * Returns empty if none of the keys has signed the token.
     *
     * @param roleArn of the role that its bearer asks for
     * @throws StsException if a claim is wrong
     */
    Optional<WebIdentity> verify(JWKSet keys, String roleArn) {
        // Without a key ID, every key would have to be tried.
        if (signed.getHeader().getKeyID() == null && keys.size() > 1) {
            throw invalidToken("The token needs a 'kid', since its issuer has several keys");
        }
        DefaultJWTClaimsVerifier<SecurityContext> times =
                new DefaultJWTClaimsVerifier<>(null, null);
        times.setMaxClockSkew(CLOCK_SKEW_SECONDS_MAX);
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        processor.setJWSTypeVerifier((_, _) -> {});
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(ALGORITHMS, new ImmutableJWKSet<>(keys)));
        processor.setJWTClaimsSetVerifier(times);
        JWTClaimsSet claims;
        try {
            claims = processor.process(signed, null);
        } catch (ExpiredJWTException _) {
            throw new StsException("ExpiredTokenException", "The web identity token is expired");
        } catch (BadJWTException wrongClaim) {
            throw invalidToken(String.valueOf(wrongClaim.getMessage()));
        } catch (BadJOSEException | JOSEException _) {
            return Optional.empty();
        } catch (RuntimeException _) {
            throw malformed();
        }
        return Optional.of(identity(claims, roleArn));
    }

    private WebIdentity identity(JWTClaimsSet claims, String roleArn) {
        String audience =
                claims.getAudience().stream()
                        .filter(Objects::nonNull)
                        .filter(issuer.audiences()::contains)
                        .findFirst()
                        .orElseThrow(() ->
                                invalidToken(
                                        "Incorrect token audience: its 'aud' has no audience of its issuer in the credentials file"));
        String subject = claims.getSubject();
        if (claims.getExpirationTime() == null
                || subject == null
                || subject.isEmpty()
                || subject.length() > SUBJECT_LENGTH_MAX) {
            throw invalidToken(
                    "The token needs an 'exp', and a 'sub' of 1 to "
                            + SUBJECT_LENGTH_MAX
                            + " characters");
        }
        Object roles = claims.getClaim(ROLES_CLAIM);
        if (roles != null
                && !(roles instanceof List<?> list
                        ? list.contains(roleArn)
                        : roles.equals(roleArn))) {
            throw invalidToken(
                    "The target role ARN is not present in the roles claim of the identity token");
        }
        return new WebIdentity(issuer, subject, audience, TagClaims.in(claims.getClaims()));
    }

    private static StsException malformed() {
        return invalidToken("The web identity token is not a signed JSON Web Token");
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "a token of " + issuer.name();
    }
}
