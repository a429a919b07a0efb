package org.skep.compose.key;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.compose.form.Form;
import org.skep.compose.form.Key;
import org.skep.compose.form.Keys;
import org.skep.compose.form.ListOf;
import org.skep.compose.form.Named;
import org.skep.compose.form.Pairs;
import org.skep.compose.form.Section;
import org.skep.compose.form.Value;
import org.skep.compose.form.Where;
import org.skep.compose.tree.Node;
import org.skep.compose.tree.Node.Fields;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMOptions;

/** The {@code networks}, {@code volumes}, {@code secrets} and {@code configs} of a project. */
public final class ObjectKeys {

    /** Also {@code external: {name: NAME}}, as old files have it. */
    private static final Form<String> EXTERNAL = (node, where) -> {
        if (node instanceof Fields fields) {
            return Optional.ofNullable(fields.fields().get("name"))
                    .flatMap(field -> Value.TEXT.read(field.value(), where))
                    .or(() -> Optional.of(""));
        }
        return Value.SWITCH.read(node, where).filter(on -> on).map(on -> "");
    };

    private static final List<Key<ObjectDraft>> COMMON = List.of(
            Key.of("external", EXTERNAL, ObjectKeys::external, "It exists already, and stays as it is."),
            Key.of(
                    "name",
                    Value.TEXT,
                    (object, name) -> object.annotations().setName(name),
                    "Its name in the swarm, `PROJECT_KEY` otherwise."),
            Key.of(
                    "labels",
                    Pairs.LABELS,
                    (object, labels) -> object.annotations().putAllLabels(labels),
                    "Its labels."));

    private static final List<Key<ObjectDraft>> DRIVER = List.of(
            Key.of("driver", Value.TEXT, (object, name) -> object.driver().setName(name), "Its driver."),
            new Key<>("driver_opts", Pairs.LABELS, ObjectKeys::options, "Options of the driver."));

    private static final List<Key<ObjectDraft>> CONTENT = List.of(
            Key.checked("file", Value.TEXT, ObjectDraft::file, "The file that is its content."),
            Key.of("content", Value.TEXT, ObjectDraft::content, "The content itself."),
            Key.checked("environment", Value.TEXT, ObjectDraft::variable, "The variable that has its content."),
            Key.checked(
                    "template_driver",
                    Value.TEXT,
                    ObjectDraft::templating,
                    "`golang`: the content is a template, filled in for each task."));

    private static final Form<List<IPAMConfig>> SUBNETS = new ListOf<>(
            new Section<>(
                    Keys.<IPAMConfig.Builder>of(
                            Key.of("subnet", Value.TEXT, ObjectKeys::subnet, "Such as `10.5.0.0/24`."),
                            Key.of(
                                    "ip_range",
                                    Value.TEXT,
                                    (config, range) -> config.setRange(range),
                                    "Part of it for tasks."),
                            Key.of(
                                    "gateway",
                                    Value.TEXT,
                                    (config, address) -> config.setGateway(address),
                                    "Its gateway."),
                            Key.of(
                                    "aux_addresses",
                                    Pairs.LABELS,
                                    (config, addresses) -> config.putAllReserved(addresses),
                                    "Addresses that are taken.")),
                    IPAMConfig::newBuilder,
                    (config, where) -> Optional.of(config.build())),
            ListOf.byKey("subnet"));

    private static final Keys<IPAMOptions.Builder> IPAM = Keys.<IPAMOptions.Builder>of(
            Key.of("driver", Value.TEXT, (ipam, name) -> ipam.getDriverBuilder().setName(name), "`default`."),
            Key.of("config", SUBNETS, (ipam, subnets) -> ipam.addAllConfigs(subnets), "Its subnets."),
            Key.idle("options", "the swarm gives out addresses"));

    private static final List<Key<ObjectDraft>> NETWORK = List.of(
            Key.of(
                    "attachable",
                    Value.SWITCH,
                    (object, on) -> object.network().setAttachable(on),
                    "Other containers may join."),
            Key.of("internal", Value.SWITCH, (object, on) -> object.network().setInternal(on), "No way out."),
            Key.of("enable_ipv6", Value.SWITCH, (object, on) -> object.network().setIpv6Enabled(on), "IPv6 as well."),
            Key.ignored("enable_ipv4", "Always so."),
            Key.of("ipam", IPAM, (object, into) -> into.accept(object.network().getIpamBuilder()), ""));

    static final Form<Map<String, ObjectDraft>> NETWORKS = named(List.of(COMMON, DRIVER, NETWORK));
    static final Form<Map<String, ObjectDraft>> VOLUMES = named(List.of(
            COMMON, DRIVER, List.of(Key.refused("x-cluster-spec", "there are no cluster volumes: leave it out"))));
    static final Form<Map<String, ObjectDraft>> SECRETS = named(List.of(COMMON, CONTENT, DRIVER));
    static final Form<Map<String, ObjectDraft>> CONFIGS = named(List.of(COMMON, CONTENT));

    private ObjectKeys() {}

    /**
     * Whether a volume's device is a directory.
     *
     * @param options of its mount, with commas between them
     */
    public static boolean isBind(String options) {
        return Stream.of(options.split(",")).anyMatch(option -> option.equals("bind") || option.equals("rbind"));
    }

    private static Form<Map<String, ObjectDraft>> named(List<List<Key<ObjectDraft>>> parts) {
        return new Named<>(new Section<>(Keys.of(parts), ObjectDraft::new, ObjectDraft::at));
    }

    private static void external(ObjectDraft object, String name) {
        object.external(true);
        object.annotations().setName(name);
    }

    /** Files that are joined have directories of their own. */
    private static void options(ObjectDraft object, Node options, Where where) {
        Optional<Where> device = options instanceof Fields fields
                ? Optional.ofNullable(fields.fields().get("device")).map(field -> where.of(field.value()))
                : Optional.empty();
        Pairs.LABELS.read(options, where).ifPresent(values -> object.options(values, device));
    }

    private static void subnet(IPAMConfig.Builder config, String subnet) {
        config.setSubnet(subnet)
                .setFamily(subnet.contains(":") ? IPAMConfig.AddressFamily.IPV6 : IPAMConfig.AddressFamily.IPV4);
    }
}
