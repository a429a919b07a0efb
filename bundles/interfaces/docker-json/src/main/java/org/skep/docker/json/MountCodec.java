package org.skep.docker.json;

import java.util.Arrays;
import java.util.List;
import org.skep.protocol.Mount;
import org.skep.protocol.Mount.BindOptions;
import org.skep.protocol.Mount.Consistency;
import org.skep.protocol.Mount.TmpfsOptions;
import org.skep.protocol.Mount.VolumeOptions;

/** Converts mounts to and from Docker API JSON. */
final class MountCodec {

    private static final Form<Consistency> CONSISTENCY = Form.word(Consistency.class);

    private static final Shape<BindOptions, BindOptions.Builder> BIND = Shape.of(
                    BindOptions::newBuilder, BindOptions.Builder::build)
            .put(
                    "Propagation",
                    Form.word(BindOptions.Propagation.class),
                    BindOptions::getPropagation,
                    BindOptions.Builder::setPropagation)
            .putIfNotEmpty(
                    "NonRecursive", Form.SWITCH, BindOptions::getNonrecursive, BindOptions.Builder::setNonrecursive)
            .putIfNotEmpty(
                    "CreateMountpoint",
                    Form.SWITCH,
                    BindOptions::getCreatemountpoint,
                    BindOptions.Builder::setCreatemountpoint)
            .putIfNotEmpty(
                    "ReadOnlyNonRecursive",
                    Form.SWITCH,
                    BindOptions::getReadonlynonrecursive,
                    BindOptions.Builder::setReadonlynonrecursive)
            .putIfNotEmpty(
                    "ReadOnlyForceRecursive",
                    Form.SWITCH,
                    BindOptions::getReadonlyforcerecursive,
                    BindOptions.Builder::setReadonlyforcerecursive);

    private static final Shape<VolumeOptions, VolumeOptions.Builder> VOLUME = Shape.of(
                    VolumeOptions::newBuilder, VolumeOptions.Builder::build)
            .putIfNotEmpty("NoCopy", Form.SWITCH, VolumeOptions::getNocopy, VolumeOptions.Builder::setNocopy)
            .putIfNotEmpty("Labels", Form.LABELS, VolumeOptions::getLabelsMap, VolumeOptions.Builder::putAllLabels)
            .putIfPresent(
                    "DriverConfig",
                    Form.DRIVER,
                    VolumeOptions::hasDriverConfig,
                    VolumeOptions::getDriverConfig,
                    VolumeOptions.Builder::setDriverConfig)
            .putIfNotEmpty("Subpath", Form.TEXT, VolumeOptions::getSubpath, VolumeOptions.Builder::setSubpath);

    /** Docker encodes each tmpfs option as a list: {@code ["exec"]} or {@code ["uid", "1000"]}. */
    private static final Form<String> TMPFS_OPTIONS = new Form<>(
            options -> Arrays.stream(options.split(","))
                    .filter(option -> !option.isEmpty())
                    .map(option -> List.of(option.split("=", 2)))
                    .toList(),
            json -> String.join(",", json.list(option -> String.join("=", option.list(JsonValue::text)))));

    private static final Shape<TmpfsOptions, TmpfsOptions.Builder> TMPFS = Shape.of(
                    TmpfsOptions::newBuilder, TmpfsOptions.Builder::build)
            .putIfNotEmpty("SizeBytes", Form.NUMBER, TmpfsOptions::getSizeBytes, TmpfsOptions.Builder::setSizeBytes)
            .putIfNotEmpty("Mode", Form.SMALL, TmpfsOptions::getMode, TmpfsOptions.Builder::setMode)
            .putIfNotEmpty("Options", TMPFS_OPTIONS, TmpfsOptions::getOptions, TmpfsOptions.Builder::setOptions);

    static final Form<Mount> FORM = Shape.of(Mount::newBuilder, Mount.Builder::build)
            .put("Type", Form.word(Mount.Type.class), Mount::getType, Mount.Builder::setType)
            .putIfNotEmpty("Source", Form.TEXT, Mount::getSource, Mount.Builder::setSource)
            .put("Target", Form.TEXT, Mount::getTarget, Mount.Builder::setTarget)
            .putIfNotEmpty("ReadOnly", Form.SWITCH, Mount::getReadonly, Mount.Builder::setReadonly)
            .putIfNotEmpty(
                    "Consistency",
                    new Form<>(value -> value == Consistency.DEFAULT ? "" : Tree.word(value), CONSISTENCY.read()),
                    Mount::getConsistency,
                    Mount.Builder::setConsistency)
            .putIfPresent(
                    "BindOptions",
                    BIND.form(),
                    Mount::hasBindOptions,
                    Mount::getBindOptions,
                    Mount.Builder::setBindOptions)
            .putIfPresent(
                    "VolumeOptions",
                    VOLUME.form(),
                    Mount::hasVolumeOptions,
                    Mount::getVolumeOptions,
                    Mount.Builder::setVolumeOptions)
            .putIfPresent(
                    "TmpfsOptions",
                    TMPFS.form(),
                    Mount::hasTmpfsOptions,
                    Mount::getTmpfsOptions,
                    Mount.Builder::setTmpfsOptions)
            .unsupported("ClusterOptions")
            .unsupported("ImageOptions")
            .form();

    private MountCodec() {}
}
