package org.skep.shell.commands.testing;

import java.util.ArrayList;
import java.util.List;
import org.skep.api.SkepException;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;

/** Secrets in a list. */
public final class FakeSecrets extends FakeVersions<Secret, SecretSpec> {

    public final List<Secret> all = new ArrayList<>();

    @Override
    public List<Secret> list() {
        return all;
    }

    @Override
    public Secret get(String reference) {
        return all.stream()
                .filter(secret -> List.of(
                                secret.getId(),
                                secret.getSpec().getAnnotations().getName())
                        .contains(reference))
                .findFirst()
                .orElseThrow(() -> SkepException.user("NOT_FOUND", "no such secret: " + reference, ""));
    }

    @Override
    public Secret create(SecretSpec spec) {
        Secret secret = Secret.newBuilder()
                .setId("secret1")
                .setMeta(Fakes.meta(3, 120))
                .setSpec(spec)
                .build();
        all.add(secret);
        return secret;
    }

    @Override
    public void remove(String reference) {
        all.remove(get(reference));
    }
}
