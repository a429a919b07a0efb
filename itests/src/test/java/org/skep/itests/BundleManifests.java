package org.skep.itests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads and modifies bundle manifests. */
public final class BundleManifests {

    private static final Pattern COMMA_OUTSIDE_OF_QUOTES = Pattern.compile(",(?=(?:[^\"]*\"[^\"]*\")*[^\"]*$)");

    private BundleManifests() {}

    static String symbolicName(Path jar) {
        return header(jar, "Bundle-SymbolicName").split(";")[0];
    }

    static Set<String> imports(Path jar) {
        return names(clauses(header(jar, "Import-Package")));
    }

    static Set<String> exports(Path jar) {
        return names(exportClauses(jar));
    }

    static List<String> exportClauses(Path jar) {
        return clauses(header(jar, "Export-Package"));
    }

    private static Set<String> names(List<String> clauses) {
        return clauses.stream()
                .flatMap(clause -> Arrays.stream(clause.split(";")).filter(part -> !part.contains("=")))
                .map(String::strip)
                .collect(Collectors.toSet());
    }

    private static List<String> clauses(String header) {
        return header.isEmpty() ? List.of() : List.of(COMMA_OUTSIDE_OF_QUOTES.split(header));
    }

    /** Copies a jar with one manifest header changed. */
    public static void copyWithHeader(Path jar, String name, String value, Path target) {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            manifest.getMainAttributes().putValue(name, value);
            try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(target), manifest)) {
                for (JarEntry entry : (Iterable<JarEntry>) file.stream()::iterator) {
                    if (!entry.getName().equals(JarFile.MANIFEST_NAME)) {
                        out.putNextEntry(new JarEntry(entry.getName()));
                        file.getInputStream(entry).transferTo(out);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String header(Path jar, String name) {
        try (JarFile file = new JarFile(jar.toFile())) {
            String value = file.getManifest().getMainAttributes().getValue(name);
            return value == null ? "" : value;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
