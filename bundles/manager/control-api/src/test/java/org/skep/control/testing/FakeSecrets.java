package org.skep.control.testing;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    public void relabel(String id, long version, Map<String, String> labels, ByteString data) {
        if (!data.isEmpty() && !data.equals(get(id).getSpec().getData())) {
            throw SkepException.user("CONTENT_DIFFERS", "different content", "");
        }
        super.relabel(id, version, labels, data);
    }

    @Override
    public void remove(String reference) {
        all.remove(get(reference));
    }
}
