package org.skep.command.support.stack;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.network.PredefinedNetworks;
import org.skep.compose.Declared;
import org.skep.compose.Project;
import org.skep.control.Control;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.TaskSpec;

/** Checks that the external networks, secrets and configs that a project's services use exist in the swarm. */
public final class ExternalResourceCheck {

    private final List<SkepException> missingErrors = new ArrayList<>();

    private ExternalResourceCheck() {}

    /** Returns a failure with one line for each missing object, or empty if all exist. */
    public static Optional<Outcome> check(Project project, Control control) {
        Set<String> usedNetworks = new HashSet<>();
        Set<String> usedSecrets = new HashSet<>();
        Set<String> usedConfigs = new HashSet<>();
        project.services().values().forEach(service -> {
            TaskSpec task = service.spec().getTask();
            task.getNetworksList().forEach(network -> usedNetworks.add(network.getTarget()));
            task.getContainer().getSecretsList().forEach(secret -> usedSecrets.add(secret.getSecretName()));
            task.getContainer().getConfigsList().forEach(config -> usedConfigs.add(config.getConfigName()));
        });
        usedNetworks.removeAll(PredefinedNetworks.NAMES);

        ExternalResourceCheck checker = new ExternalResourceCheck();
        checker.collectMissing(
                "network",
                project.networks(),
                NetworkSpec::getAnnotations,
                usedNetworks,
                name -> control.networks().get(name).getSpec());
        checker.collectMissing(
                "secret",
                project.secrets(),
                SecretSpec::getAnnotations,
                usedSecrets,
                name -> control.secrets().get(name).getSpec());
        checker.collectMissing(
                "config",
                project.configs(),
                ConfigSpec::getAnnotations,
                usedConfigs,
                name -> control.configs().get(name).getSpec());
        return checker.missingErrors.isEmpty()
                ? Optional.empty()
                : Optional.of(new Outcome.Several(List.of(), checker.missingErrors));
    }

    private <S> void collectMissing(
            String kind,
            Map<String, Declared<S>> declared,
            Function<S, Annotations> annotationsOf,
            Set<String> usedNames,
            Function<String, S> lookUp) {
        for (Declared<S> object : declared.values()) {
            String name = annotationsOf.apply(object.spec()).getName();
            if (object.external()
                    && usedNames.contains(name)
                    && !ExactNames.exists(name, lookUp.andThen(annotationsOf))) {
                missingErrors.add(SkepException.user(
                        ErrorCodes.NOT_FOUND,
                        object.location() + ": the external " + kind + " " + name + " does not exist",
                        "create it with \"" + kind + " create\""));
            }
        }
    }
}
