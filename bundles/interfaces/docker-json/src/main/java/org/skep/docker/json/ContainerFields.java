package org.skep.docker.json;

import static org.skep.docker.json.Part.CONTAINER;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ContainerSpec.DNSConfig;
import org.skep.protocol.ContainerSpec.Isolation;
import org.skep.protocol.ContainerSpec.Ulimit;
import org.skep.protocol.HealthConfig;
import org.skep.protocol.HostAccess;
import org.skep.protocol.HostAccess.Device;
import org.skep.protocol.HostAccess.DeviceRequest;
import org.skep.protocol.HostAccess.Namespace;
import org.skep.protocol.Mount;
import org.skep.protocol.Privileges;

/**
 * The fields of a service's ContainerSpec. Each {@link Field} belongs to a nested message (a {@link Part}) and has a
 * value codec (a {@link Form}).
 */
public final class ContainerFields {

    private static final Form<Ulimit> ULIMIT = Shape.of(Ulimit::newBuilder, Ulimit.Builder::build)
            .put("Name", Form.TEXT, Ulimit::getName, Ulimit.Builder::setName)
            .put("Hard", Form.NUMBER, Ulimit::getHard, Ulimit.Builder::setHard)
            .put("Soft", Form.NUMBER, Ulimit::getSoft, Ulimit.Builder::setSoft)
            .form();
    private static final Form<Device> DEVICE = Shape.of(Device::newBuilder, Device.Builder::build)
            .put("PathOnHost", Form.TEXT, Device::getSource, Device.Builder::setSource)
            .put("PathInContainer", Form.TEXT, Device::getTarget, Device.Builder::setTarget)
            .put("CgroupPermissions", Form.TEXT, Device::getPermissions, Device.Builder::setPermissions)
            .form();

    private static final Form<DeviceRequest> DEVICE_REQUEST = Shape.of(
                    DeviceRequest::newBuilder, DeviceRequest.Builder::build)
            .putIfNotEmpty("Driver", Form.TEXT, DeviceRequest::getDriver, DeviceRequest.Builder::setDriver)
            .putIfNotEmpty("Count", Form.NUMBER, DeviceRequest::getCount, DeviceRequest.Builder::setCount)
            .putIfNotEmpty("DeviceIDs", Form.TEXTS, DeviceRequest::getIdsList, DeviceRequest.Builder::addAllIds)
            .putIfNotEmpty(
                    "Capabilities",
                    Form.TEXTS,
                    DeviceRequest::getCapabilitiesList,
                    DeviceRequest.Builder::addAllCapabilities)
            .putIfNotEmpty("Options", Form.LABELS, DeviceRequest::getOptionsMap, DeviceRequest.Builder::putAllOptions)
            .form();

    private static final Part<HealthConfig, HealthConfig.Builder> HEALTH = new Part<>(
            "TaskTemplate.ContainerSpec.Healthcheck",
            spec -> spec.getTask().getContainer().hasHealthcheck(),
            spec -> spec.getTask().getContainer().getHealthcheck(),
            spec -> spec.getTaskBuilder().getContainerBuilder().getHealthcheckBuilder(),
            spec -> {});
    private static final Part<DNSConfig, ContainerSpec.Builder> DNS = Part.always(
            "TaskTemplate.ContainerSpec.DNSConfig",
            spec -> spec.getTask().getContainer().getDnsConfig(),
            CONTAINER.builder());
    private static final Part<HostAccess, ContainerSpec.Builder> HOST_ACCESS = new Part<>(
            "TaskTemplate.ContainerSpec.Host",
            spec -> spec.getTask().getContainer().hasHost(),
            spec -> spec.getTask().getContainer().getHost(),
            CONTAINER.builder(),
            spec -> {});

    public static final Field<String> IMAGE = CONTAINER
            .field("Image", Form.TEXT, ContainerSpec::getImage, ContainerSpec.Builder::setImage)
            .always();
    public static final Field<Map<String, String>> LABELS = CONTAINER.field(
            "Labels",
            Form.LABELS,
            ContainerSpec::getLabelsMap,
            (container, labels) -> container.clearLabels().putAllLabels(labels));
    public static final Field<List<String>> COMMAND = CONTAINER.field(
            "Command",
            Form.TEXTS,
            ContainerSpec::getCommandList,
            (container, words) -> container.clearCommand().addAllCommand(words));
    public static final Field<List<String>> ARGS = CONTAINER.field(
            "Args",
            Form.TEXTS,
            ContainerSpec::getArgsList,
            (container, words) -> container.clearArgs().addAllArgs(words));
    public static final Field<String> HOSTNAME =
            CONTAINER.field("Hostname", Form.TEXT, ContainerSpec::getHostname, ContainerSpec.Builder::setHostname);
    public static final Field<List<String>> ENV = CONTAINER.field(
            "Env",
            Form.TEXTS,
            ContainerSpec::getEnvList,
            (container, entries) -> container.clearEnv().addAllEnv(entries));
    public static final Field<String> DIR =
            CONTAINER.field("Dir", Form.TEXT, ContainerSpec::getDir, ContainerSpec.Builder::setDir);
    public static final Field<String> USER =
            CONTAINER.field("User", Form.TEXT, ContainerSpec::getUser, ContainerSpec.Builder::setUser);
    public static final Field<List<String>> GROUPS = CONTAINER.field(
            "Groups",
            Form.TEXTS,
            ContainerSpec::getGroupsList,
            (container, groups) -> container.clearGroups().addAllGroups(groups));
    public static final Field<Privileges> PRIVILEGES = CONTAINER.field(
            "Privileges",
            PrivilegesCodec.FORM,
            ContainerSpec::getPrivileges,
            ContainerSpec.Builder::setPrivileges,
            ContainerSpec::hasPrivileges);
    public static final Field<Boolean> INIT = CONTAINER.field(
            "Init",
            Form.SWITCH,
            container -> container.getInit().getValue(),
            (container, on) -> container.setInit(BoolValue.of(on)),
            ContainerSpec::hasInit);
    public static final Field<String> STOP_SIGNAL = CONTAINER.field(
            "StopSignal", Form.TEXT, ContainerSpec::getStopSignal, ContainerSpec.Builder::setStopSignal);
    public static final Field<Boolean> TTY =
            CONTAINER.field("TTY", Form.SWITCH, ContainerSpec::getTty, ContainerSpec.Builder::setTty);
    public static final Field<Boolean> OPEN_STDIN =
            CONTAINER.field("OpenStdin", Form.SWITCH, ContainerSpec::getOpenStdin, ContainerSpec.Builder::setOpenStdin);
    public static final Field<Boolean> READ_ONLY =
            CONTAINER.field("ReadOnly", Form.SWITCH, ContainerSpec::getReadOnly, ContainerSpec.Builder::setReadOnly);
    public static final Field<List<Mount>> MOUNTS = CONTAINER.field(
            "Mounts",
            MountCodec.FORM.list(),
            ContainerSpec::getMountsList,
            (container, mounts) -> container.clearMounts().addAllMounts(mounts));
    public static final Field<Duration> STOP_GRACE_PERIOD = CONTAINER.field(
            "StopGracePeriod",
            Form.DURATION,
            ContainerSpec::getStopGracePeriod,
            ContainerSpec.Builder::setStopGracePeriod,
            ContainerSpec::hasStopGracePeriod);

    public static final Field<List<String>> HEALTH_TEST = HEALTH.field(
            "Test",
            Form.TEXTS,
            HealthConfig::getTestList,
            (health, words) -> health.clearTest().addAllTest(words));
    public static final Field<Duration> HEALTH_INTERVAL = HEALTH.field(
            "Interval",
            Form.SOME_DURATION,
            HealthConfig::getInterval,
            HealthConfig.Builder::setInterval,
            HealthConfig::hasInterval);
    public static final Field<Duration> HEALTH_TIMEOUT = HEALTH.field(
            "Timeout",
            Form.SOME_DURATION,
            HealthConfig::getTimeout,
            HealthConfig.Builder::setTimeout,
            HealthConfig::hasTimeout);
    public static final Field<Duration> HEALTH_START_PERIOD = HEALTH.field(
            "StartPeriod",
            Form.SOME_DURATION,
            HealthConfig::getStartPeriod,
            HealthConfig.Builder::setStartPeriod,
            HealthConfig::hasStartPeriod);
    public static final Field<Duration> HEALTH_START_INTERVAL = HEALTH.field(
            "StartInterval",
            Form.SOME_DURATION,
            HealthConfig::getStartInterval,
            HealthConfig.Builder::setStartInterval,
            HealthConfig::hasStartInterval);
    public static final Field<Integer> HEALTH_RETRIES =
            HEALTH.field("Retries", Form.SMALL, HealthConfig::getRetries, HealthConfig.Builder::setRetries);

    /** Each entry is an address followed by names, as in /etc/hosts. */
    public static final Field<List<String>> HOSTS = CONTAINER.field(
            "Hosts",
            Form.TEXTS,
            ContainerSpec::getHostsList,
            (container, hosts) -> container.clearHosts().addAllHosts(hosts));

    public static final Field<List<String>> NAMESERVERS = dns(
            "Nameservers",
            DNSConfig::getNameserversList,
            (dns, servers) -> dns.clearNameservers().addAllNameservers(servers));
    public static final Field<List<String>> DNS_SEARCH = dns(
            "Search",
            DNSConfig::getSearchList,
            (dns, domains) -> dns.clearSearch().addAllSearch(domains));
    public static final Field<List<String>> DNS_OPTIONS = dns(
            "Options",
            DNSConfig::getOptionsList,
            (dns, options) -> dns.clearOptions().addAllOptions(options));

    public static final Field<List<FileUse>> SECRETS = CONTAINER.field(
            "Secrets",
            FileUse.form("Secret").list(),
            container -> container.getSecretsList().stream().map(FileUse::of).toList(),
            (container, references) -> container
                    .clearSecrets()
                    .addAllSecrets(references.stream().map(FileUse::secret).toList()));
    public static final Field<List<FileUse>> CONFIGS = CONTAINER.field(
            "Configs",
            FileUse.form("Config").list(),
            container -> container.getConfigsList().stream().map(FileUse::of).toList(),
            (container, references) -> container
                    .clearConfigs()
                    .addAllConfigs(references.stream().map(FileUse::config).toList()));

    public static final Field<List<String>> CAPABILITY_ADD = CONTAINER.field(
            "CapabilityAdd",
            Form.TEXTS,
            ContainerSpec::getCapabilityAddList,
            (container, names) -> container.clearCapabilityAdd().addAllCapabilityAdd(names));
    public static final Field<List<String>> CAPABILITY_DROP = CONTAINER.field(
            "CapabilityDrop",
            Form.TEXTS,
            ContainerSpec::getCapabilityDropList,
            (container, names) -> container.clearCapabilityDrop().addAllCapabilityDrop(names));
    public static final Field<Map<String, String>> SYSCTLS = CONTAINER.field(
            "Sysctls",
            Form.LABELS,
            ContainerSpec::getSysctlsMap,
            (container, sysctls) -> container.clearSysctls().putAllSysctls(sysctls));
    public static final Field<List<Ulimit>> ULIMITS = CONTAINER.field(
            "Ulimits",
            ULIMIT.list(),
            ContainerSpec::getUlimitsList,
            (container, ulimits) -> container.clearUlimits().addAllUlimits(ulimits));
    public static final Field<Long> OOM_SCORE = CONTAINER.field(
            "OomScoreAdj", Form.NUMBER, ContainerSpec::getOomScoreAdj, ContainerSpec.Builder::setOomScoreAdj);
    public static final Field<Isolation> ISOLATION = CONTAINER.field(
            "Isolation", Form.word(Isolation.class), ContainerSpec::getIsolation, ContainerSpec.Builder::setIsolation);

    /** This field and the following ones are Skep extensions. Only admins may set them. */
    public static final Field<Boolean> PRIVILEGED = HOST_ACCESS.field(
            "Privileged",
            Form.SWITCH,
            HostAccess::getPrivileged,
            (container, on) -> editHostAccess(container, host -> host.setPrivileged(on)));

    public static final Field<List<Device>> DEVICES = HOST_ACCESS.field(
            "Devices",
            DEVICE.list(),
            HostAccess::getDevicesList,
            (container, devices) ->
                    editHostAccess(container, host -> host.clearDevices().addAllDevices(devices)));
    public static final Field<List<Namespace>> NAMESPACES = HOST_ACCESS.field(
            "Namespaces",
            Form.word(Namespace.class).list(),
            HostAccess::getNamespacesList,
            (container, namespaces) ->
                    editHostAccess(container, host -> host.clearNamespaces().addAllNamespaces(namespaces)));

    public static final Field<List<String>> DEVICE_RULES = HOST_ACCESS.field(
            "DeviceCgroupRules",
            Form.TEXTS,
            HostAccess::getDeviceRulesList,
            (container, rules) ->
                    editHostAccess(container, host -> host.clearDeviceRules().addAllDeviceRules(rules)));
    public static final Field<List<DeviceRequest>> DEVICE_REQUESTS = HOST_ACCESS.field(
            "DeviceRequests",
            DEVICE_REQUEST.list(),
            HostAccess::getRequestsList,
            (container, requests) ->
                    editHostAccess(container, host -> host.clearRequests().addAllRequests(requests)));

    static final List<Field<?>> ALL = List.of(
            IMAGE,
            LABELS,
            COMMAND,
            ARGS,
            HOSTNAME,
            ENV,
            DIR,
            USER,
            GROUPS,
            PRIVILEGES,
            INIT,
            STOP_SIGNAL,
            TTY,
            OPEN_STDIN,
            READ_ONLY,
            MOUNTS,
            STOP_GRACE_PERIOD,
            HEALTH_TEST,
            HEALTH_INTERVAL,
            HEALTH_TIMEOUT,
            HEALTH_START_PERIOD,
            HEALTH_START_INTERVAL,
            HEALTH_RETRIES,
            HOSTS,
            NAMESERVERS,
            DNS_SEARCH,
            DNS_OPTIONS,
            SECRETS,
            CONFIGS,
            CAPABILITY_ADD,
            CAPABILITY_DROP,
            SYSCTLS,
            ULIMITS,
            OOM_SCORE,
            ISOLATION,
            PRIVILEGED,
            DEVICES,
            NAMESPACES,
            DEVICE_RULES,
            DEVICE_REQUESTS);

    private ContainerFields() {}

    private static Field<List<String>> dns(
            String name, Function<DNSConfig, List<String>> get, BiConsumer<DNSConfig.Builder, List<String>> set) {
        return DNS.field(name, Form.TEXTS, get, (container, values) -> {
            set.accept(container.getDnsConfigBuilder(), values);
            // Omit a DNS config that has only default values.
            if (container.getDnsConfig().equals(DNSConfig.getDefaultInstance())) {
                container.clearDnsConfig();
            }
        });
    }

    /** Applies a change, and omits the host access message if it then has only default values. */
    private static void editHostAccess(ContainerSpec.Builder container, Consumer<HostAccess.Builder> edit) {
        edit.accept(container.getHostBuilder());
        if (container.getHost().equals(HostAccess.getDefaultInstance())) {
            container.clearHost();
        }
    }
}
