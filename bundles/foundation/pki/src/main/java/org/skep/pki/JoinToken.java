package org.skep.pki;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.api.util.Sha256;
import org.skep.protocol.JoinTokens;
import org.skep.protocol.NodeRole;

/**
 * A join token: {@code SWMTKN-1-DIGEST-SECRET}. The digest identifies the swarm's root certificates, so that a joining
 * node can verify the manager. The whole token is a secret.
 */
public final class JoinToken {

    /** The error code for a token that is malformed or does not belong to this swarm. */
    public static final String INVALID = "INVALID_TOKEN";

    private static final Pattern FORMAT = Pattern.compile("SWMTKN-1-([0-9a-z]{50})-([0-9a-z]{25})");
    private static final int DIGEST_LENGTH = 50;
    private static final int SECRET_LENGTH = 25;
    private static final int SECRET_BYTES = 16;
    private static final int RADIX = 36;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String text;
    private final String digest;

    private JoinToken(String text, String digest) {
        this.text = text;
        this.digest = digest;
    }

    /**
     * Creates a new token.
     *
     * @param roots the cluster's {@code root_ca.ca_cert}
     */
    public static JoinToken create(byte[] roots) {
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        String digest = toBase36(Sha256.of(roots), DIGEST_LENGTH);
        return new JoinToken("SWMTKN-1-" + digest + "-" + toBase36(secret, SECRET_LENGTH), digest);
    }

    /** Creates new tokens for both roles. */
    public static JoinTokens both(byte[] roots) {
        return JoinTokens.newBuilder()
                .setWorker(create(roots).text())
                .setManager(create(roots).text())
                .build();
    }

    /** @throws SkepException {@code INVALID_TOKEN}; the message does not include the token */
    public static JoinToken parse(String text) {
        Matcher matcher = FORMAT.matcher(text.strip());
        if (!matcher.matches()) {
            throw SkepException.user(INVALID, "invalid join token: " + describeProblem(text.strip()), HINT);
        }
        return new JoinToken(matcher.group(), matcher.group(1));
    }

    private static final String HINT =
            "copy the whole line that 'swarm join-token worker' or " + "'swarm join-token manager' prints on a manager";

    private static String describeProblem(String text) {
        if (text.isEmpty()) {
            return "it is empty";
        }
        if (text.startsWith("SWMKEY-")) {
            return "it is an unlock key";
        }
        if (text.startsWith("SWMTKN-2-")) {
            return "it is a version 2 token, for swarms that require FIPS";
        }
        if (!text.startsWith("SWMTKN-1-")) {
            return "it does not begin with SWMTKN-1-";
        }
        int expected = "SWMTKN-1-".length() + DIGEST_LENGTH + 1 + SECRET_LENGTH;
        if (text.length() != expected) {
            return "it has " + text.length() + " characters instead of " + expected;
        }
        return "it must have the form SWMTKN-1-<50 characters>-<25 characters>, "
                + "where both parts use only 0-9 and a-z";
    }

    /** Returns whether the token's digest matches these root certificates. */
    public boolean names(byte[] roots) {
        return constantTimeEquals(digest, toBase36(Sha256.of(roots), DIGEST_LENGTH));
    }

    /**
     * Returns the role that a token grants. The comparison takes constant time.
     *
     * @return empty if the token is not one of the cluster's tokens
     */
    public static Optional<NodeRole> role(JoinTokens tokens, String token) {
        boolean manager = !tokens.getManager().isEmpty() && constantTimeEquals(tokens.getManager(), token);
        boolean worker = !tokens.getWorker().isEmpty() && constantTimeEquals(tokens.getWorker(), token);
        if (manager) {
            return Optional.of(NodeRole.NODE_ROLE_MANAGER);
        }
        return worker ? Optional.of(NodeRole.NODE_ROLE_WORKER) : Optional.empty();
    }

    /** Returns the secret token. Show the token only to the requesting user. */
    public String text() {
        return text;
    }

    @Override
    public String toString() {
        return "JoinToken[]";
    }

    /** Returns the digest of the root certificates in the format of the cluster object. */
    static String hash(byte[] roots) {
        return "sha256:" + String.format("%064x", new BigInteger(1, Sha256.of(roots)));
    }

    private static boolean constantTimeEquals(String expected, String actual) {
        return MessageDigest.isEqual(
                expected.getBytes(StandardCharsets.UTF_8), actual.getBytes(StandardCharsets.UTF_8));
    }

    private static String toBase36(byte[] number, int length) {
        String unpadded = new BigInteger(1, number).toString(RADIX);
        return "0".repeat(length - unpadded.length()) + unpadded;
    }
}
