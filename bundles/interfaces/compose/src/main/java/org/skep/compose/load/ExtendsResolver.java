package org.skep.compose.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.mapping.ProjectKeys;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ParserMemory;
import org.skep.compose.tree.ProblemCollector;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Field;
import org.skep.compose.tree.YamlNode.Mapping;
import org.skep.compose.tree.YamlNode.Scalar;

/** Resolves {@code extends}, by which a service inherits from a service in the same project or in another file. */
final class ExtendsResolver {

    private static final String SERVICES = "services";
    private static final String JOBS = "jobs";
    private static final String EXTENDS_KEY = "extends";

    private static final class BaseReference {
        private String service = "";
        private String file = "";
    }

    private static final MappingParser<BaseReference, BaseReference> PARSER = new MappingParser<>(
            KeyTable.<BaseReference>of(
                    SchemaKey.of(
                            "service",
                            ScalarParser.STRING,
                            (base, name) -> base.service = name,
                            "Service to inherit from."),
                    SchemaKey.of(
                            "file",
                            ScalarParser.STRING,
                            (base, path) -> base.file = path,
                            "File that defines the service.")),
            BaseReference::new,
            (base, where) -> Optional.of(base),
            node -> MappingParser.mapping((Scalar) node, "service", ((Scalar) node).text()));

    private final FileMerger fileMerger;
    private final Map<String, Map<String, Field>> servicesByFile = new HashMap<>();

    ExtendsResolver(FileMerger fileMerger) {
        this.fileMerger = fileMerger;
    }

    /**
     * Returns the document with each service merged over the service that it extends.
     *
     * @param earlierFiles the merged earlier files, whose services can also be extended
     */
    YamlNode extend(YamlNode document, Optional<YamlNode> earlierFiles) {
        return extend(extend(document, SERVICES, earlierFiles), JOBS, earlierFiles);
    }

    private YamlNode extend(YamlNode document, String section, Optional<YamlNode> earlierFiles) {
        Mapping top = (Mapping) document;
        Map<String, Field> services = section(document, section);
        if (services.values().stream()
                .noneMatch(service -> findExtendsValue(service.value()).isPresent())) {
            return document;
        }
        Map<String, Field> candidates =
                new HashMap<>(earlierFiles.map(ExtendsResolver::services).orElse(Map.of()));
        candidates.putAll(services(document));
        Map<String, Field> extended = new LinkedHashMap<>();
        services.forEach((name, service) -> extended.put(
                name, new Field(service.keyPosition(), resolve(name, service, candidates, "", new ArrayList<>()))));
        Field servicesField = top.fields().get(section);
        Map<String, Field> fields = new LinkedHashMap<>(top.fields());
        fields.put(
                section,
                new Field(
                        servicesField.keyPosition(),
                        new Mapping(
                                servicesField.value().position(),
                                servicesField.value().tag(),
                                extended)));
        return new Mapping(top.position(), top.tag(), fields);
    }

    private static Map<String, Field> services(YamlNode document) {
        Map<String, Field> all = new HashMap<>(section(document, JOBS));
        all.putAll(section(document, SERVICES));
        return all;
    }

    private static Map<String, Field> section(YamlNode document, String key) {
        return document instanceof Mapping top
                        && top.fields().containsKey(key)
                        && top.fields().get(key).value() instanceof Mapping services
                ? services.fields()
                : Map.of();
    }

    private static Optional<YamlNode> findExtendsValue(YamlNode service) {
        return service instanceof Mapping mapping && mapping.fields().containsKey(EXTENDS_KEY)
                ? Optional.of(mapping.fields().get(EXTENDS_KEY).value()).filter(YamlNode::isPresent)
                : Optional.empty();
    }

    /**
     * Returns a service merged over the service that it extends.
     *
     * @param candidates the services that {@code extends} can name without a {@code file} key
     * @param file the path of the file that defines the service, or empty for the project's own files
     * @param chain the services that are being resolved, to detect cycles
     */
    private YamlNode resolve(
            String name, Field service, Map<String, Field> candidates, String file, List<String> chain) {
        Optional<YamlNode> extendsValue = findExtendsValue(service.value());
        if (extendsValue.isEmpty()) {
            return service.value();
        }
        ValuePath where = ValuePath.root(extendsValue.get().position(), fileMerger.problems())
                .child(SERVICES, service.keyPosition())
                .child(name, service.keyPosition())
                .child(EXTENDS_KEY, extendsValue.get().position());
        String chainEntry = file.isEmpty() ? name : file + ":" + name;
        if (chain.contains(chainEntry)) {
            where.error("extends cycle: " + String.join(" -> ", chain) + " -> " + chainEntry);
            return service.value();
        }
        chain.add(chainEntry);
        YamlNode merged = PARSER.read(PARSER.canonicalize(extendsValue.get()), where)
                .flatMap(reference -> resolveBase(reference, candidates, file, chain, where))
                .map(baseService -> {
                    ParserMemory.reserveCopy(baseService);
                    return ProjectKeys.SERVICE_MERGE_RULE.merge(baseService, service.value());
                })
                .orElse(service.value());
        chain.removeLast();
        return withoutExtendsKey(merged);
    }

    /** Removes the {@code extends} key, so that the key is not resolved again when a later file extends the service. */
    private static YamlNode withoutExtendsKey(YamlNode service) {
        Map<String, Field> fields = new LinkedHashMap<>(((Mapping) service).fields());
        fields.remove(EXTENDS_KEY);
        return new Mapping(service.position(), service.tag(), fields);
    }

    private Optional<YamlNode> resolveBase(
            BaseReference base, Map<String, Field> candidates, String file, List<String> chain, ValuePath where) {
        String baseFile = base.file.isEmpty() ? file : where.resolve(base.file).orElse("");
        Map<String, Field> services = base.file.isEmpty() ? candidates : loadServices(baseFile, where);
        Field baseService = services.get(base.service);
        if (baseService == null) {
            where.error("undefined service " + ProblemCollector.quote(base.service)
                    + (baseFile.isEmpty() ? "" : " in " + ProblemCollector.quote(baseFile)));
            return Optional.empty();
        }
        return Optional.of(resolve(base.service, baseService, services, baseFile, chain));
    }

    private Map<String, Field> loadServices(String path, ValuePath where) {
        if (!servicesByFile.containsKey(path)) {
            List<YamlNode> documents = fileMerger.loadToExtend(path, where);
            // Cache the file's own services before resolving the includes, because an included file may extend those
            // services.
            servicesByFile.put(path, services(documents));
            servicesByFile.put(path, services(fileMerger.withIncluded(documents, path)));
        }
        return servicesByFile.get(path);
    }

    private static Map<String, Field> services(List<YamlNode> documents) {
        return documents.stream()
                .reduce(ProjectKeys.FILE_MERGE_RULE::merge)
                .map(ExtendsResolver::services)
                .orElse(Map.of());
    }
}
