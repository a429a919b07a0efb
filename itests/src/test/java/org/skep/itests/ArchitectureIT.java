package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the bundles' imports and exports against the architecture's dependency rules. */
class ArchitectureIT {

    private static final Pattern QUALIFIED_TYPE = Pattern.compile("(org\\.skep(?:\\.[a-z0-9]+)+)\\.[A-Z]");
    private static final Pattern COMMENT_OR_STRING = Pattern.compile("(?m)^\\s*/?\\*.*|\"[^\"\\n]*\"");

    /** The directories of each layer, lowest layer first. The manager and the worker do not use each other. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("bundles/foundation"),
            List.of("bundles/manager", "bundles/worker", "plugins-network", "plugins-volume-nfs"),
            List.of("bundles/interfaces"),
            List.of("shell-commands"),
            List.of("bundles/features", "bundles/clients"),
            List.of("bundles/testing", "distribution", "examples"));

    /** The Skep packages that each bundle may import besides its own. Commands use the Control API, never the store. */
    private static final Map<String, Set<String>> ALLOWED_IMPORTS = Map.ofEntries(
            Map.entry("org.skep.protocol", Set.of("api", "api.network", "api.swarm")),
            Map.entry("org.skep.api", Set.of()),
            Map.entry("org.skep.template", Set.of("protocol", "api")),
            Map.entry("org.skep.compose", Set.of("protocol", "api", "template", "rules")),
            Map.entry("org.skep.http", Set.of("api")),
            Map.entry("org.skep.archives", Set.of("api")),
            Map.entry("org.skep.docker.json", Set.of("protocol", "api", "template", "rules")),
            Map.entry("org.skep.store", Set.of("protocol", "api", "template", "daemon")),
            Map.entry("org.skep.rules", Set.of("protocol", "api", "store", "template", "daemon")),
            Map.entry("org.skep.backup.file", Set.of("protocol", "api", "store", "rules")),
            Map.entry("org.skep.access", Set.of("protocol", "api", "control.access", "template", "http")),
            Map.entry(
                    "org.skep.command.support",
                    Set.of(
                            "protocol",
                            "api",
                            "compose",
                            "control",
                            "docker.json",
                            "shell",
                            "template",
                            "backup.file",
                            "rules")),
            Map.entry("org.skep.file.backups", Set.of("protocol", "api", "store", "control", "backup.file")),
            Map.entry(
                    "org.skep.overview",
                    Set.of("protocol", "api", "control", "docker.json", "shell", "template", "daemon", "rules")),
            Map.entry("org.skep.raft", Set.of("protocol", "store", "api", "daemon")),
            Map.entry("org.skep.grpc", Set.of()),
            Map.entry("org.skep.rpc", Set.of("protocol", "api", "store", "daemon")),
            Map.entry("org.skep.files", Set.of("protocol", "api", "store", "rpc", "daemon")),
            Map.entry(
                    "org.skep.images",
                    Set.of(
                            "protocol",
                            "api",
                            "store",
                            "rpc",
                            "files",
                            "http",
                            "control",
                            "shell",
                            "daemon",
                            "rules",
                            "command.support")),
            Map.entry("org.skep.pki", Set.of("protocol", "api", "store", "rpc", "daemon")),
            Map.entry(
                    "org.skep.control.api",
                    Set.of("protocol", "api", "store", "rpc", "daemon", "rules", "backup.file")),
            Map.entry(
                    "org.skep.control",
                    Set.of(
                            "protocol",
                            "api",
                            "store",
                            "control",
                            "files",
                            "pki",
                            "rpc",
                            "template",
                            "daemon",
                            "rules")),
            Map.entry("org.skep.stacks", Set.of("protocol", "api", "store", "control", "control.server", "rules")),
            Map.entry(
                    "org.skep.plugin.host",
                    Set.of("protocol", "api", "store", "control", "control.server", "agent", "daemon", "rules")),
            Map.entry(
                    "org.skep.events",
                    Set.of("protocol", "api", "store", "rpc", "control", "control.server", "daemon")),
            Map.entry(
                    "org.skep.logs",
                    Set.of("protocol", "api", "store", "control", "control.server", "stacks", "rules")),
            Map.entry(
                    "org.skep.volumes",
                    Set.of(
                            "protocol",
                            "compose",
                            "api",
                            "store",
                            "control",
                            "control.server",
                            "agent",
                            "docker.json",
                            "shell",
                            "template",
                            "rules",
                            "command.support")),
            Map.entry(
                    "org.skep.backups",
                    Set.of(
                            "protocol",
                            "api",
                            "store",
                            "pki",
                            "control",
                            "control.server",
                            "agent",
                            "images",
                            "stacks",
                            "volumes.restic",
                            "shell",
                            "rules",
                            "backup.file",
                            "command.support")),
            Map.entry("org.skep.allocator", Set.of("protocol", "api", "store", "rules")),
            Map.entry("org.skep.scheduler", Set.of("protocol", "api", "store", "rules")),
            Map.entry("org.skep.orchestrator", Set.of("protocol", "api", "store", "rules")),
            Map.entry(
                    "org.skep.dispatcher",
                    Set.of("protocol", "api", "store", "files", "rpc", "template", "daemon", "rules")),
            Map.entry("org.skep.agent", Set.of("protocol", "api", "store.loop", "rpc", "template", "daemon")),
            Map.entry(
                    "org.skep.node",
                    Set.of("protocol", "api", "store", "control", "pki", "rpc", "daemon", "rules", "backup.file")),
            Map.entry("org.skep.runtime.docker", Set.of("api", "http", "archives")),
            Map.entry("org.skep.runtime.process", Set.of("api")),
            Map.entry("org.skep.volume.local", Set.of("api")),
            Map.entry("org.skep.volume.nfs", Set.of("api")),
            Map.entry("org.skep.network", Set.of("api")),
            Map.entry("org.skep.lan", Set.of("api")),
            Map.entry("org.skep.overlay", Set.of("api")),
            Map.entry("org.skep.names", Set.of("api")),
            Map.entry("org.skep.proxy", Set.of("api")),
            Map.entry("org.skep.plugins", Set.of("api", "daemon")),
            Map.entry("org.skep.jobs", Set.of("api")),
            Map.entry("org.skep.image.updates", Set.of("api")),
            Map.entry("org.skep.releases", Set.of("api")),
            Map.entry("org.skep.git", Set.of("api")),
            Map.entry(
                    "org.skep.builds",
                    Set.of("protocol", "api", "compose", "control", "images", "shell", "command.support")),
            Map.entry(
                    "org.skep.compose.projects",
                    Set.of("protocol", "api", "compose", "control", "shell", "template", "command.support", "rules")),
            Map.entry(
                    "org.skep.migration",
                    Set.of(
                            "protocol",
                            "api",
                            "store",
                            "rpc",
                            "stacks",
                            "agent",
                            "control",
                            "control.server",
                            "docker.json",
                            "http",
                            "shell",
                            "template",
                            "daemon",
                            "rules",
                            "command.support")),
            Map.entry(
                    "org.skep.provisioning",
                    Set.of("protocol", "api", "control", "shell", "access", "command.support")),
            Map.entry("org.skep.sandbox", Set.of("protocol", "api", "store", "shell", "command.support")),
            Map.entry("org.skep.doctor", Set.of("api", "control", "shell", "daemon", "command.support")),
            Map.entry(
                    "org.skep.reboot",
                    Set.of(
                            "protocol",
                            "api",
                            "store",
                            "control",
                            "control.server",
                            "agent",
                            "shell",
                            "daemon",
                            "rules",
                            "command.support")),
            Map.entry("org.skep.alerts", Set.of("api")),
            Map.entry("org.skep.history", Set.of("api")),
            Map.entry("org.skep.ingress", Set.of("api")),
            Map.entry(
                    "org.skep.shell",
                    Set.of("protocol", "api", "control.access", "template", "http", "daemon", "access")),
            Map.entry(
                    "org.skep.docker.api",
                    Set.of(
                            "protocol",
                            "api",
                            "control",
                            "docker.json",
                            "http",
                            "shell",
                            "template",
                            "daemon",
                            "access",
                            "rules")),
            Map.entry(
                    "org.skep.dashboard",
                    Set.of(
                            "protocol",
                            "api",
                            "control",
                            "docker.json",
                            "http",
                            "shell",
                            "template",
                            "daemon",
                            "access",
                            "overview",
                            "rules")),
            Map.entry("org.skep.metrics", Set.of("protocol", "api", "control", "http", "shell")),
            Map.entry(
                    "org.skep.shell.commands",
                    Set.of(
                            "protocol",
                            "api",
                            "compose",
                            "control",
                            "docker.json",
                            "http.client",
                            "shell",
                            "plugins",
                            "template",
                            "daemon",
                            "backup.file",
                            "access",
                            "command.support",
                            "rules")));

    static Stream<Path> skepBundles() {
        return Stream.concat(
                        Distribution.unpack().bundles().stream(),
                        Stream.of(Distribution.unpack().apiJar()))
                .filter(jar -> BundleManifests.symbolicName(jar).startsWith("org.skep."));
    }

    @ParameterizedTest
    @MethodSource("skepBundles")
    void bundleImportsOnlyAllowedPackages(Path jar) {
        String bundle = BundleManifests.symbolicName(jar);
        assertThat(ALLOWED_IMPORTS).as("%s has a dependency rule", bundle).containsKey(bundle);

        Set<String> imported = BundleManifests.imports(jar).stream()
                .filter(name -> name.startsWith("org.skep."))
                .filter(name -> !BundleManifests.exports(jar).contains(name))
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(imported)
                .as("Skep packages that %s imports", bundle)
                .allMatch(name -> ALLOWED_IMPORTS.get(bundle).stream().anyMatch(allowed -> isAllowedBy(name, allowed)));
    }

    /** The rule {@code control} covers only the client side. */
    private static boolean isAllowedBy(String name, String rule) {
        return (name + ".").startsWith("org.skep." + rule + ".")
                && !(rule.equals("control") && name.startsWith("org.skep.control.server"));
    }

    @ParameterizedTest
    @MethodSource("skepBundles")
    void exportedPackagesHaveVersions(Path jar) {
        assertThat(BundleManifests.exportClauses(jar)).allMatch(clause -> clause.contains("version="));
    }

    @ParameterizedTest
    @MethodSource("skepBundles")
    void onlyApiPackagesAreExportedForPlugins(Path jar) {
        assertThat(BundleManifests.exportClauses(jar))
                .filteredOn(clause -> clause.startsWith("org.skep."))
                .allMatch(clause -> clause.startsWith("org.skep.api") != clause.contains("x-internal:=true"));
    }

    static Stream<Path> managerPlugins() {
        return Stream.concat(
                skepBundles()
                        .filter(jar -> Set.of(
                                        "org.skep.jobs", "org.skep.image.updates", "org.skep.git", "org.skep.alerts")
                                .contains(BundleManifests.symbolicName(jar))),
                Stream.of(
                        Distribution.sources().resolve("examples/autoscaler/target/org.example.autoscaler-1.0.0.jar")));
    }

    /** A third party can use only these packages, so the plug-ins that prove the API must not use more. */
    @ParameterizedTest
    @MethodSource("managerPlugins")
    void pluginImportsOnlyThePublicApi(Path jar) {
        assertThat(BundleManifests.imports(jar))
                .allMatch(
                        name -> name.matches(
                                "(org\\.skep\\.api|picocli|org\\.(apache\\.(sshd|commons\\.compress)|xml\\.sax|slf4j|osgi)|javax?)(\\..+)?"));
    }

    /** Otherwise a manager that is starting or stopping would report the bundle's methods as stopped. */
    @Test
    void providersOfControlMethodsStartBeforeTheNodeBecomesAManager() {
        Path node = skepBundles()
                .filter(jar -> BundleManifests.symbolicName(jar).equals("org.skep.node"))
                .findFirst()
                .orElseThrow();

        assertThat(skepBundles())
                .filteredOn(
                        jar -> BundleManifests.header(jar, "Provide-Capability").contains(".ControlMethods"))
                .isNotEmpty()
                .allSatisfy(jar -> assertThat(jar.getParent()).isLessThan(node.getParent()));
    }

    /** The agent's class decides, and the runtime's class sends the requests. Volume drivers pass the call on. */
    @Test
    void onlyOneClassRemovesVolumes() throws IOException {
        Set<String> removals = Set.of(
                "RuntimeVolumes.remove",
                "VolumeDriver.remove",
                "DockerClient.removeVolumeCmd",
                "RemoveContainerCmd.withRemoveVolumes");
        Set<String> calls = new TreeSet<>();
        for (Path jar : skepBundles().toList()) {
            try (JarFile classes = new JarFile(jar.toFile())) {
                for (JarEntry entry : classes.stream()
                        .filter(each -> each.getName().matches("org/skep/(?!volume/).*\\.class"))
                        .toList()) {
                    ClassModel type =
                            ClassFile.of().parse(classes.getInputStream(entry).readAllBytes());
                    for (PoolEntry constant : type.constantPool()) {
                        if (constant instanceof MemberRefEntry member
                                && removals.contains(member.owner().asSymbol().displayName() + "."
                                        + member.name().stringValue())) {
                            calls.add(type.thisClass().asSymbol().displayName() + " "
                                    + member.name().stringValue());
                        }
                    }
                }
            }
        }

        assertThat(calls)
                .containsExactly(
                        "EngineVolumes removeVolumeCmd", "EngineVolumes withRemoveVolumes", "NodeVolumes remove");
    }

    /** Reads the sources, because the generated classes follow the imports of the {@code .proto} files. */
    @Test
    void packagesHaveNoCycles() throws IOException {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (Path source : mainSources()) {
            uses.computeIfAbsent(packageOf(source), name -> new TreeSet<>()).addAll(packagesUsedBy(source));
        }
        assertThat(uses.get("org.skep.agent")).contains("org.skep.protocol");

        // Removing the packages that nothing uses, and those that use nothing, leaves only the cycles.
        uses.forEach((name, used) -> used.remove(name));
        int before;
        do {
            before = uses.size();
            uses.values().forEach(used -> used.retainAll(uses.keySet()));
            uses.keySet().retainAll(uses.values().stream().flatMap(Set::stream).collect(Collectors.toSet()));
            uses.values().removeIf(Set::isEmpty);
        } while (uses.size() < before);
        assertThat(uses).as("packages in cycles").isEmpty();
    }

    /** Reads the sources, because some modules are not bundles of the distribution. */
    @Test
    void modulesUseOnlyTheirOwnDirectoryAndLowerLayers() throws IOException {
        List<Path> sources = mainSources();
        Map<String, String> directories = new TreeMap<>();
        sources.forEach(source -> directories.put(packageOf(source), layerDirectoryOf(source)));
        assertThat(directories).containsEntry("org.skep.protocol", "bundles/foundation");

        Set<String> violations = new TreeSet<>();
        for (Path source : sources) {
            String own = layerDirectoryOf(source);
            for (String used : packagesUsedBy(source)) {
                // Only generated packages and test helpers have no main sources.
                String other = directories.getOrDefault(used, own);
                if (!other.equals(own) && layerOf(other) >= layerOf(own)) {
                    violations.add("%s in %s uses %s in %s".formatted(packageOf(source), own, used, other));
                }
            }
        }
        assertThat(violations).as("uses against the direction of the layers").isEmpty();
    }

    private static String layerDirectoryOf(Path source) {
        return LAYERS.stream()
                .flatMap(List::stream)
                .filter(directory -> source.startsWith(Distribution.sources().resolve(directory)))
                .findFirst()
                .orElseThrow(() -> new AssertionError(source + " is in no layer: add its directory to LAYERS"));
    }

    private static int layerOf(String directory) {
        return (int)
                LAYERS.stream().takeWhile(layer -> !layer.contains(directory)).count();
    }

    private static String packageOf(Path source) {
        return source.getParent()
                .toString()
                .replaceFirst(".*/src/main/java/", "")
                .replace('/', '.');
    }

    private static List<String> packagesUsedBy(Path source) throws IOException {
        String code = COMMENT_OR_STRING.matcher(Files.readString(source)).replaceAll("");
        return QUALIFIED_TYPE.matcher(code).results().map(type -> type.group(1)).toList();
    }

    /** Skips {@code target}, in which other tests create and delete files. */
    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        Files.walkFileTree(Distribution.sources(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return directory.endsWith("target") || directory.endsWith(".git")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().matches(".*/src/main/java/.*\\.java")) {
                    sources.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return sources;
    }

    /** {@code ProcessBuilder.start} copies the page tables of the whole daemon. */
    @Test
    void onlyChildProcessStartsPrograms() throws IOException {
        Set<String> callers = new TreeSet<>();
        for (Path source : mainSources()) {
            if (source.toString().contains("/sdk/templates/")) {
                continue;
            }
            String file = source.toString().replace("/src/main/java/", "/target/classes/");
            Path directory = Path.of(file).getParent();
            String classes = source.getFileName().toString().replace(".java", "{,$*}.class");
            try (DirectoryStream<Path> compiled = Files.newDirectoryStream(directory, classes)) {
                for (Path compiledClass : compiled) {
                    if (startsPrograms(ClassFile.of().parse(compiledClass))) {
                        callers.add(source.getFileName().toString());
                    }
                }
            }
        }

        assertThat(callers).containsExactly("ChildProcess.java");
    }

    private static boolean startsPrograms(ClassModel compiled) {
        return StreamSupport.stream(compiled.constantPool().spliterator(), false)
                .anyMatch(entry -> entry instanceof MethodRefEntry method
                        && (method.owner().asInternalName() + "."
                                        + method.name().stringValue())
                                .matches("java/lang/(ProcessBuilder\\.start.*|Runtime\\.exec)"));
    }

    @Test
    void noPackageIsExportedByTwoBundles() {
        Map<String, Set<String>> exporters = new TreeMap<>();
        skepBundles()
                .forEach(jar -> BundleManifests.exports(jar)
                        .forEach(name -> exporters
                                .computeIfAbsent(name, n -> new TreeSet<>())
                                .add(BundleManifests.symbolicName(jar))));

        assertThat(exporters)
                .allSatisfy((name, bundles) -> assertThat(bundles).as(name).hasSize(1));
    }

    /** Each listed class restricts changes of {@code control}. Prefer the client side or the plug-in API. */
    @Test
    void featuresUseOnlyTheListedServerClasses() throws IOException {
        Path features = Distribution.sources().resolve("bundles/features");
        Pattern serverClass = Pattern.compile("org\\.skep\\.control\\.server\\.([a-z.]*[A-Z]\\w*)");
        Set<String> used = new TreeSet<>();
        for (Path source : mainSources()) {
            if (source.startsWith(features)) {
                serverClass
                        .matcher(Files.readString(source))
                        .results()
                        .forEach(match -> used.add(features.relativize(source).getName(0) + " " + match.group(1)));
            }
        }

        assertThat(used)
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(
                        Distribution.sources().resolve("itests/src/test/resources/server-imports.txt")));
    }

    @Test
    void controlDoesNotGrow() throws IOException {
        int lines = 0;
        for (Path source : mainSources()) {
            if (source.startsWith(Distribution.sources().resolve("bundles/manager/control"))) {
                lines += Files.readAllLines(source).size();
            }
        }

        assertThat(lines)
                .as("lines of control; a feature belongs in its own bundle")
                .isBetween(1, 17_500);
    }
}
