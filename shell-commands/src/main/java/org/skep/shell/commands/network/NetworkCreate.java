package org.skep.shell.commands.network;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.annotations.ServiceScope;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.CommandName;
import org.skep.api.command.Differences;
import org.skep.api.command.IfNotExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Recorded;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.StackScoped;
import org.skep.api.command.Validatable;
import org.skep.api.network.Cidr;
import org.skep.api.network.ContainerNetworks;
import org.skep.command.support.flag.UnsupportedFlags;
import org.skep.command.support.value.DriverOptions;
import org.skep.command.support.value.KeyValue;
import org.skep.command.support.value.LabelConverter;
import org.skep.command.support.value.ValueErrors;
import org.skep.control.Control;
import org.skep.control.access.Needs;
import org.skep.control.access.Permission;
import org.skep.protocol.IPAMConfig;
import org.skep.protocol.IPAMOptions;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkDescriptions;
import org.skep.protocol.NetworkSpec;
import org.skep.shell.commands.ObjectLookup;
import org.skep.shell.commands.completion.NetworkDrivers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code network create}. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE)
@CommandName("network create")
@Needs(Permission.MANAGE_NETWORKS)
@StackScoped
@Command(name = "create", description = "Create a network")
public final class NetworkCreate implements ShellCommand, Validatable {

    private static final String[] UNSUPPORTED_VALUE_FLAGS = {"--ipam-driver=default", "--ipam-opt"};
    private static final String[] UNSUPPORTED_BOOLEAN_FLAGS = {"--ipv4=true"};

    private static final String OVERLAY = "overlay";

    @Recorded
    @Parameters(paramLabel = "NETWORK", description = "Name of the network")
    private String name;

    @Option(
            names = {"-d", "--driver"},
            paramLabel = "DRIVER",
            completionCandidates = NetworkDrivers.class,
            description = "Driver to manage the network (default bridge)")
    private String driver = "bridge";

    @Mixin
    private DriverOptions options = new DriverOptions();

    @Recorded
    @Option(names = "--subnet", paramLabel = "CIDR", split = ",", description = "Subnet in CIDR format")
    private List<String> subnets = List.of();

    @Recorded
    @Option(
            names = "--gateway",
            paramLabel = "IP",
            split = ",",
            description = "Gateway for the subnet that contains this address")
    private List<String> gateways = List.of();

    @Recorded
    @Option(
            names = "--ip-range",
            paramLabel = "CIDR",
            split = ",",
            description = "Allocate container addresses from this range of a subnet")
    private List<String> ranges = List.of();

    @Option(
            names = "--aux-address",
            paramLabel = "NAME=IP",
            description = "Auxiliary address to exclude from allocation",
            converter = LabelConverter.class)
    private List<KeyValue> auxAddresses = List.of();

    @Option(names = "--ipv6", description = "Enable IPv6 address assignment")
    private boolean ipv6;

    @Option(names = "--ingress", description = "Create the ingress network for the routing mesh")
    private boolean ingress;

    @Option(names = "--internal", description = "Restrict external access to the network")
    private boolean internal;

    @Option(names = "--attachable", description = "Enable manual container attachment")
    private boolean attachable;

    @Recorded
    @Option(
            names = "--scope",
            paramLabel = "SCOPE",
            description = "Network scope; the swarm manages all networks except those with --config-only")
    private String scope = "";

    @Option(names = "--config-only", description = "Create a configuration network on this host")
    private boolean configOnly;

    @Recorded
    @Option(
            names = "--config-from",
            paramLabel = "NETWORK",
            description = "Configuration network that has each host's options and subnets")
    private Optional<String> configFrom = Optional.empty();

    @Mixin
    private IfNotExistsOption ifNotExists = new IfNotExistsOption();

    private final Control control;
    private final ConfigNetworks configs;
    private final List<ContainerNetworks> engines;
    private CommandSpec command;

    @Activate
    public NetworkCreate(
            @Reference Control control,
            @Reference ConfigNetworks configs,
            @Reference(policyOption = ReferencePolicyOption.GREEDY) List<ContainerNetworks> engines) {
        this.control = control;
        this.configs = configs;
        this.engines = engines;
    }

    @Spec
    void command(CommandSpec spec) {
        command = spec;
        UnsupportedFlags.add(spec, /* takeValue= */ true, UNSUPPORTED_VALUE_FLAGS);
        UnsupportedFlags.add(spec, /* takeValue= */ false, UNSUPPORTED_BOOLEAN_FLAGS);
    }

    @Override
    public void validate() {
        UnsupportedFlags.reject(command, UNSUPPORTED_VALUE_FLAGS);
        UnsupportedFlags.reject(command, UNSUPPORTED_BOOLEAN_FLAGS);
        if (configOnly && (configFrom.isPresent() || internal || attachable || ingress || scope.equals("swarm"))) {
            throw usageError("--config-only cannot be combined with --config-from, --internal, --attachable, --ingress"
                    + " or --scope swarm");
        }
        if (configFrom.isPresent() && List.of("bridge", OVERLAY).contains(driver)) {
            throw usageError("--config-from requires a driver such as -d macvlan");
        }
        if (!scope.matches("|swarm") && (!scope.equals("local") || driver.equals(OVERLAY))) {
            throw usageError("'" + ValueErrors.printable(scope) + "' is not the scope of "
                    + ValueErrors.printable(driver) + " networks: omit --scope");
        }
        if (subnets.isEmpty() && !(gateways.isEmpty() && ranges.isEmpty() && auxAddresses.isEmpty())) {
            throw usageError("every --gateway, --ip-range and --aux-address needs a --subnet");
        }
        if (!subnets.isEmpty()) {
            ipam();
        }
    }

    @Override
    public Outcome run(Session session) throws InterruptedException {

        NetworkSpec.Builder spec = NetworkSpec.newBuilder()
                .setAnnotations(options.annotations(name))
                .setDriverConfig(options.driver(configOnly ? "null" : driver))
                .setInternal(internal)
                .setAttachable(attachable)
                .setIpv6Enabled(ipv6)
                .setIngress(ingress);
        if (!subnets.isEmpty()) {
            spec.setIpam(ipam());
        }
        configFrom.ifPresent(spec::setNetwork);
        Consumer<String> warnings = warning -> session.err().println("warning: " + warning);
        Optional<Network> existing = ifNotExists.existing(() -> configOnly
                ? configs.find(name)
                : new ObjectLookup<Network>(control.networks()::get, Names::of).find(name));
        if (existing.isPresent()) {
            differences(existing.get().getSpec(), spec.build())
                    .warn(session, "network " + name, "remove the network to change it");
            if (!configOnly) {
                control.networks().provide(existing.get(), warnings);
            }
            return Outcome.text(existing.get().getId());
        }
        if (configOnly) {
            return Outcome.text(configs.create(spec.build()));
        }
        List<String> configNames =
                configs.listOrWarn(session).stream().map(Names::of).toList();
        if (configNames.contains(name)) {
            throw SkepException.state(
                    ErrorCodes.NAME_CONFLICT,
                    "this host has a configuration network named " + name,
                    "use another name");
        }
        Network created = control.networks().create(spec.build(), warnings);
        configFrom
                .filter(config -> !attachable && !control.scope().isLimited() && !configNames.contains(config))
                .ifPresent(config -> warnings.accept("this host has no configuration network " + config));
        if (attachable && created.getSpansSwarm()) {
            // Wait for the local engine, because the next command may be a "docker run" on this network.
            for (ContainerNetworks engine : engines) {
                engine.awaitNetwork(NetworkDescriptions.of(created), driver);
            }
        }
        return Outcome.text(created.getId());
    }

    private Differences differences(NetworkSpec existing, NetworkSpec requested) {
        return options.differences(
                        existing.getAnnotations(),
                        existing.getDriverConfig(),
                        requested.getDriverConfig().getName())
                .compare(
                        "subnets",
                        existing.getIpam().getConfigsList(),
                        requested.getIpam().getConfigsList())
                .compare("--config-from", existing.getNetwork(), requested.getNetwork())
                .compare("--attachable", existing.getAttachable(), requested.getAttachable())
                .compare("--ingress", existing.getIngress(), requested.getIngress())
                .compare("--internal", existing.getInternal(), requested.getInternal())
                .compare("--ipv6", existing.getIpv6Enabled(), requested.getIpv6Enabled());
    }

    private IPAMOptions ipam() {
        List<IPAMConfig.Builder> configs = subnets.stream()
                .map(subnet -> IPAMConfig.newBuilder()
                        .setFamily(subnet.contains(":") ? IPAMConfig.AddressFamily.IPV6 : IPAMConfig.AddressFamily.IPV4)
                        .setSubnet(subnet))
                .toList();
        for (String gateway : gateways) {
            IPAMConfig.Builder config = findSubnet(gateway, Cidr.parseAddress(gateway), configs);
            rejectDuplicate("--gateway", config.getGateway(), config);
            config.setGateway(gateway);
        }
        for (String range : ranges) {
            IPAMConfig.Builder config = findSubnet(range, Cidr.parse(range), configs);
            rejectDuplicate("--ip-range", config.getRange(), config);
            config.setRange(range);
        }
        for (KeyValue address : auxAddresses) {
            findSubnet(address.value(), Cidr.parseAddress(address.value()), configs)
                    .putReserved(address.key(), address.value());
        }
        IPAMOptions.Builder ipam = IPAMOptions.newBuilder();
        configs.forEach(ipam::addConfigs);
        return ipam.build();
    }

    /**
     * Finds the subnet that contains an address or range. A single subnet is returned unchecked, because the manager
     * validates it.
     */
    private IPAMConfig.Builder findSubnet(
            String text, Optional<Cidr> addressOrRange, List<IPAMConfig.Builder> configs) {
        if (configs.size() == 1) {
            return configs.get(0);
        }
        return configs.stream()
                .filter(config -> addressOrRange
                        .flatMap(inner -> Cidr.parse(config.getSubnet()).filter(subnet -> subnet.contains(inner)))
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> usageError(ValueErrors.printable(text) + " is not in any of the subnets"));
    }

    private void rejectDuplicate(String flag, String existing, IPAMConfig.Builder config) {
        if (!existing.isEmpty()) {
            throw usageError("subnet " + ValueErrors.printable(config.getSubnet()) + " can have only one " + flag);
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
