package org.skep.docker.api.engine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.skep.docker.api.http.ApiCall;
import org.skep.docker.json.Form;
import org.skep.docker.json.JsonReader;
import org.skep.docker.json.JsonValue;
import org.skep.docker.json.Tree;

/** Adds the totals of API 1.52 to an older engine's response to {@code /system/df}. Newer clients read only those. */
final class DiskUsageAdapter {

    private DiskUsageAdapter() {}

    static byte[] adapt(byte[] response) {
        JsonValue json = JsonReader.read(response);
        Map<Object, Object> all = new LinkedHashMap<>((Map<?, ?>) json.value());
        all.put(
                "ImageUsage",
                usage(
                                json.get("Images"),
                                image -> isSet(image, "Containers"),
                                image -> size(image, "Size") - size(image, "SharedSize"))
                        .put("TotalSize", size(json, "LayersSize"))
                        .build());
        all.put(
                "ContainerUsage",
                usage(json.get("Containers"), DiskUsageAdapter::isRunning, container -> size(container, "SizeRw"))
                        .build());
        all.put(
                "VolumeUsage",
                usage(
                                json.get("Volumes"),
                                volume -> isSet(volume, "UsageData.RefCount"),
                                volume -> size(volume, "UsageData.Size"))
                        .build());
        all.put(
                "BuildCacheUsage",
                usage(
                                json.get("BuildCache"),
                                entry -> isSet(entry, "InUse"),
                                entry -> isSet(entry, "Shared") ? 0 : size(entry, "Size"))
                        .build());
        return ApiCall.toJsonLine(all);
    }

    private static Tree usage(Optional<JsonValue> list, Predicate<JsonValue> active, ToLongFunction<JsonValue> size) {
        List<JsonValue> items = list.map(json -> json.list(item -> item)).orElse(List.of());
        return new Tree()
                .put("TotalCount", items.size())
                .put("ActiveCount", items.stream().filter(active).count())
                .put("TotalSize", items.stream().mapToLong(size).sum())
                .put(
                        "Reclaimable",
                        items.stream().filter(active.negate()).mapToLong(size).sum())
                .put("Items", Tree.list(items, JsonValue::value));
    }

    private static boolean isRunning(JsonValue container) {
        return container.get("State").map(JsonValue::text).orElse("").matches("running|paused|restarting");
    }

    private static boolean isSet(JsonValue item, String path) {
        return item.at(path).filter(value -> !value.isEmpty()).isPresent();
    }

    /** The engine reports an unknown size as -1. */
    private static long size(JsonValue item, String path) {
        return Math.max(0, item.at(path).map(Form.NUMBER.read()).orElse(0L));
    }
}
