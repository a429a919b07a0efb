package org.skep.compose.mapping;

import java.util.List;
import java.util.Optional;
import org.skep.compose.schema.KeyTable;
import org.skep.compose.schema.KeyValueParser;
import org.skep.compose.schema.ListParser;
import org.skep.compose.schema.MappingParser;
import org.skep.compose.schema.ScalarParser;
import org.skep.compose.schema.SchemaKey;
import org.skep.compose.schema.StringListParser;
import org.skep.compose.schema.ValueParser;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.YamlNode;
import org.skep.compose.tree.YamlNode.Scalar;
import org.skep.compose.tree.YamlNode.Sequence;
import org.skep.protocol.HostAccess.DeviceRequest;
import org.skep.protocol.value.ValueException;

/**
 * The keys of a device request in {@code gpus} or {@code deploy.resources.reservations.devices}. Docker Engine on the
 * task's host selects the devices.
 */
final class DeviceRequestKeys {

    private static final int ALL_DEVICES = -1;
    private static final String GPU = "gpu";

    private static final KeyTable<DeviceRequest.Builder> KEYS = KeyTable.<DeviceRequest.Builder>of(
            SchemaKey.of(
                    "capabilities",
                    StringListParser.INSTANCE,
                    (request, names) -> request.addAllCapabilities(names),
                    "Required device capabilities. Default: `gpu`."),
            SchemaKey.of(
                    "driver",
                    ScalarParser.STRING,
                    (request, name) -> request.setDriver(name),
                    "Device driver, such as `nvidia`."),
            SchemaKey.of(
                    "count",
                    ScalarParser.of(DeviceRequestKeys::parseCount),
                    (request, count) -> request.setCount(count),
                    "Number of devices. Default: `all`."),
            SchemaKey.of(
                    "device_ids",
                    StringListParser.INSTANCE,
                    (request, ids) -> request.addAllIds(ids),
                    "Specific devices, instead of `count`."),
            SchemaKey.of(
                    "options",
                    KeyValueParser.LABELS,
                    (request, options) -> request.putAllOptions(options),
                    "Driver options."));

    private static final ListParser<DeviceRequest> LIST = new ListParser<>(
            new MappingParser<>(
                    KEYS, DeviceRequest::newBuilder, (request, where) -> Optional.of(withDefaults(request))),
            YamlNode::position);

    static final ValueParser<List<DeviceRequest>> PARSER = new CountOrListParser(LIST);

    private DeviceRequestKeys() {}

    static void addRequests(ComposeServiceDraft service, List<DeviceRequest> requests) {
        if (!requests.isEmpty()) {
            service.container().getHostBuilder().addAllRequests(requests);
        }
    }

    private static DeviceRequest withDefaults(DeviceRequest.Builder request) {
        if (request.getCount() == 0 && request.getIdsCount() == 0) {
            request.setCount(ALL_DEVICES);
        }
        if (request.getCapabilitiesCount() == 0) {
            request.addCapabilities(GPU);
        }
        return request.build();
    }

    private static long parseCount(String text) {
        if (text.equals("all")) {
            return ALL_DEVICES;
        }
        if (text.matches("[1-9][0-9]{0,4}")) {
            return Long.parseLong(text);
        }
        throw new ValueException(text, "a number of devices", "use all or a positive number");
    }

    /** Accepts a list of requests, or a scalar such as {@code all} as the count of a single request. */
    private record CountOrListParser(ListParser<DeviceRequest> listParser) implements ValueParser<List<DeviceRequest>> {

        @Override
        public YamlNode canonicalize(YamlNode node) {
            return node instanceof Scalar scalar && node.isPresent()
                    ? new Sequence(
                            node.position(), node.tag(), List.of(MappingParser.mapping(scalar, "count", scalar.text())))
                    : listParser.canonicalize(node);
        }

        @Override
        public YamlNode mergeValues(YamlNode base, YamlNode override) {
            return listParser.mergeValues(base, override);
        }

        @Override
        public Optional<KeyTable<?>> nestedKeys() {
            return listParser.nestedKeys();
        }

        @Override
        public Optional<List<DeviceRequest>> read(YamlNode node, ValuePath where) {
            return listParser.read(node, where);
        }
    }
}
