package org.skep.control;

import java.util.List;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;

/**
 * Secrets: small files whose content only the tasks of authorized services can read. References are a full ID, an exact
 * name, or a unique prefix of an ID.
 */
public interface Secrets extends Versions {

    /** Returns the secrets without their data. */
    List<Secret> list();

    /** Returns a secret without its data. */
    Secret get(String reference);

    Secret create(SecretSpec spec);

    void remove(String reference);
}
