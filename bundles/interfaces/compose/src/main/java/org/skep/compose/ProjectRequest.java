package org.skep.compose;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.skep.api.swarm.ServiceOption;
import org.skep.compose.tree.Environment;

/**
 * The options that select a project and control how the project is read.
 *
 * @param directory the user's working directory, against which relative file names are resolved
 * @param projectDirectory the base of relative paths in the files; defaults to the directory of the first file
 * @param files the Compose files, where later files override earlier files; defaults to {@code COMPOSE_FILE}, then to
 *     the standard file names in the directory or a parent directory
 * @param name the project or stack name; defaults to {@code COMPOSE_PROJECT_NAME}, then the {@code name} key, then the
 *     directory name
 * @param environment looks up the user's environment variables
 * @param envFiles the files to read instead of the project's {@code .env}
 * @param profiles the active profiles, or {@code *} for all; defaults to {@code COMPOSE_PROFILES}
 * @param services the services that the user named; naming an inactive service activates that service's profiles
 * @param serviceOptions the options of plug-ins, which a deploy accepts under {@code x-skep} on a service
 */
public record ProjectRequest(
        String directory,
        Optional<String> projectDirectory,
        List<String> files,
        Optional<String> name,
        Function<String, Optional<String>> environment,
        List<String> envFiles,
        Set<String> profiles,
        Set<String> services,
        List<ServiceOption> serviceOptions) {

    public ProjectRequest {
        files = List.copyOf(files);
        envFiles = List.copyOf(envFiles);
        profiles = Set.copyOf(profiles);
        services = Set.copyOf(services);
        serviceOptions = List.copyOf(serviceOptions);
    }

    public static ProjectRequest of(String directory, List<String> files, Map<String, String> environment) {
        return new ProjectRequest(
                directory,
                Optional.empty(),
                files,
                Optional.empty(),
                Environment.of(environment)::get,
                List.of(),
                Set.of(),
                Set.of(),
                List.of());
    }

    /** Returns the directory in which the search for Compose files starts. */
    public String start() {
        return projectDirectory
                .map(path -> Path.of(directory).resolve(path).normalize().toString())
                .orElse(directory);
    }

    public ProjectRequest named(String name) {
        return new ProjectRequest(
                directory,
                projectDirectory,
                files,
                Optional.of(name),
                environment,
                envFiles,
                profiles,
                services,
                serviceOptions);
    }

    /** Returns a copy with the given project directory. */
    public ProjectRequest in(String projectDirectory) {
        return new ProjectRequest(
                directory,
                Optional.of(projectDirectory),
                files,
                name,
                environment,
                envFiles,
                profiles,
                services,
                serviceOptions);
    }

    public ProjectRequest withEnvFiles(List<String> envFiles) {
        return new ProjectRequest(
                directory, projectDirectory, files, name, environment, envFiles, profiles, services, serviceOptions);
    }

    public ProjectRequest withProfiles(Set<String> profiles) {
        return new ProjectRequest(
                directory, projectDirectory, files, name, environment, envFiles, profiles, services, serviceOptions);
    }

    public ProjectRequest withServices(Collection<String> services) {
        return new ProjectRequest(
                directory,
                projectDirectory,
                files,
                name,
                environment,
                envFiles,
                profiles,
                Set.copyOf(services),
                serviceOptions);
    }

    public ProjectRequest withServiceOptions(List<ServiceOption> serviceOptions) {
        return new ProjectRequest(
                directory, projectDirectory, files, name, environment, envFiles, profiles, services, serviceOptions);
    }
}
