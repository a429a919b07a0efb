package org.skep.ingress.route;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.SecretValue;
import org.skep.api.util.Sha256;
import org.skep.ingress.text.Texts;

/**
 * The users of a secret that a route names in {@code auth}. The name of the resource is the name of the secret. The
 * proxy computes a digest for each request, so the digest must be fast; the digests are therefore as confidential as
 * the secret.
 *
 * @param digests for each user, the SHA-256 of the salt and of the credentials as a client sends them, in upper-case
 *     hex
 * @param hashes the password hash of each user who has no digest
 * @param error why the secret cannot be used; the route then refuses all requests
 */
public record Passwords(
        String secret, String salt, List<SecretValue> digests, Map<String, SecretValue> hashes, String error) {

    public static final ResourceType<Passwords> TYPE =
            ResourceType.of("passwords", Passwords.class).deliveredToNodes();

    public static Passwords of(String secret, Optional<SecretValue> content, String salt) {
        try {
            PasswordList list =
                    PasswordList.parseStored(content.orElseThrow(() -> new IOException("there is no such secret")));
            return new Passwords(
                    secret,
                    salt,
                    list.credentials().stream()
                            .map(login -> digest(salt, login))
                            .toList(),
                    list.hashes(),
                    "");
        } catch (IOException e) {
            return new Passwords(
                    secret, salt, List.of(), Map.of(), "cannot use secret " + secret + ": " + e.getMessage());
        }
    }

    private static SecretValue digest(String salt, SecretValue login) {
        String credentials = Base64.getEncoder().encodeToString(login.reveal().getBytes(StandardCharsets.UTF_8));
        byte[] digest = Sha256.of((salt + credentials).getBytes(StandardCharsets.UTF_8));
        return new SecretValue(HexFormat.of().withUpperCase().formatHex(digest));
    }

    /** Returns an ID that changes with the hashes; empty if there are no hashes. */
    public Optional<String> hashesId() {
        return hashes.isEmpty()
                ? Optional.empty()
                : Optional.of(Texts.digest(salt
                        + hashes.entrySet().stream()
                                .map(user ->
                                        user.getKey() + ":" + user.getValue().reveal())
                                .sorted()
                                .toList()));
    }

    /** Can take a second. An unknown user takes as long as a known user, so that the time reveals no names. */
    public boolean matchesHash(String user, byte[] password) {
        SecretValue hash = hashes.getOrDefault(user, hashes.values().iterator().next());
        return HashFormat.matches(hash.reveal(), password) && hashes.containsKey(user);
    }
}
