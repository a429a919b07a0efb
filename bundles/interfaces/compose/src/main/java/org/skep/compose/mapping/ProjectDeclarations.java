package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import org.skep.api.swarm.ServiceOption;
import org.skep.compose.Build;
import org.skep.compose.Declared;
import org.skep.compose.Dialect;
import org.skep.compose.schema.ReferencedFiles;
import org.skep.compose.schema.ValuePath;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.VolumeSpec;

/**
 * Looks up the top-level resources of a project for a service. An undeclared resource is reported at the position of
 * the reference.
 */
interface ProjectDeclarations {

    /** The label that marks every object of a stack. */
    String STACK_LABEL = "com.docker.stack.namespace";

    String projectName();

    Dialect dialect();

    /**
     * Whether the project is being deployed. If it is not, problems that would only prevent a deployment are reported
     * as warnings.
     */
    boolean isDeploying();

    /** The options that plug-ins declare for services. */
    List<ServiceOption> serviceOptions();

    ReferencedFiles referencedFiles();

    Optional<Declared<NetworkSpec>> findNetwork(String name, ValuePath where);

    Optional<Declared<VolumeSpec>> findVolume(String name, ValuePath where);

    Optional<Declared<SecretSpec>> findSecret(String name, ValuePath where);

    Optional<Declared<ConfigSpec>> findConfig(String name, ValuePath where);

    Optional<Build.Secret> findBuildSecret(String name, ValuePath where);
}
