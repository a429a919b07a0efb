package org.skep.images.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.SwarmImageName;
import org.skep.images.SwarmImages;

/**
 * Stores the images in one archive from {@code docker save}, or in one OCI archive. The list of images may come last,
 * so each file becomes a blob as it arrives. Layers are stored as they are, which is often uncompressed.
 */
final class ImageArchiveLoader {

    private static final String CONTENTS_FILE = "manifest.json";
    private static final String INDEX_FILE = "index.json";
    private static final String LAYER_TYPE = "application/vnd.oci.image.layer.v1.tar";
    private static final String GZIP_MAGIC = "1f8b";
    private static final String ZSTD_MAGIC = "28b52ffd";
    private static final int MAGIC_BYTES = 4;
    private static final int MAX_FILES = 10_000;
    private static final int MAX_PATH_LENGTH = 255;
    private static final int MAX_CONTENTS_BYTES = 1 << 20;

    /** Metadata that no manifest refers to. */
    private static final Pattern UNUSED_FILE = Pattern.compile("oci-layout|repositories|[0-9a-f]{64}/(json|VERSION)");

    /** The path of a file in the archives of Engine 25 and later. */
    private static final Pattern BLOB_FILE = Pattern.compile("blobs/sha256/([0-9a-f]{64})");

    /** The registry host of an image name, and the namespace of Docker's official images. */
    private static final Pattern REGISTRY_PREFIX = Pattern.compile("^([^/]*[.:][^/]*/|localhost/)?(library/)?");

    private final ManagerImageStore store;
    private final Map<String, Blob> blobsByPath = new HashMap<>();

    /** Engines before 25 write a repeated layer as a symbolic link. */
    private final Map<String, String> linkTargets = new HashMap<>();

    private JsonNode contents = JsonNodeFactory.instance.missingNode();
    private JsonNode index = JsonNodeFactory.instance.missingNode();

    ImageArchiveLoader(ManagerImageStore store) {
        this.store = store;
    }

    /** See {@link SwarmImages#load}. */
    List<SwarmImageName> load(InputStream archive, Optional<SwarmImageName> name) throws InterruptedException {
        try {
            readFiles(new BufferedInputStream(archive));
        } catch (IOException | IllegalArgumentException e) {
            throw invalid("the archive is incomplete or damaged: " + IoReasons.of(e));
        }
        List<ArchiveImage> images = readImages();
        if (images.isEmpty()) {
            throw invalid("the input is not a complete image archive: it has no " + CONTENTS_FILE);
        }
        if (name.isPresent() && images.size() > 1) {
            throw SkepException.user("INVALID_ARGUMENT", "the archive has " + images.size() + " images", "omit --tag");
        }
        // Check all images before the first one is stored.
        Map<SwarmImageName, ArchiveImage> imagesByName = new LinkedHashMap<>();
        for (ArchiveImage image : images) {
            for (SwarmImageName target : name.map(List::of).orElseGet(() -> names(image))) {
                ArchiveImage other = imagesByName.put(target, image);
                if (other != null && !other.root().equals(image.root())) {
                    throw invalid("two images would have the name " + target);
                }
            }
        }
        List<SwarmImageName> stored = new ArrayList<>();
        for (Map.Entry<SwarmImageName, ArchiveImage> entry : imagesByName.entrySet()) {
            stored.add(put(entry.getKey(), entry.getValue()));
        }
        return stored;
    }

    /** {@code manifest.json} describes only one platform of each image, and OCI archives have no such file. */
    private List<ArchiveImage> readImages() {
        if (!contents.isArray() || contents.isEmpty() || OciIndexReader.listsAnIndex(index)) {
            return new OciIndexReader(store.blobs(), blobsByPath).read(index);
        }
        List<ArchiveImage> images = new ArrayList<>();
        for (JsonNode image : contents) {
            List<String> tags = new ArrayList<>();
            image.path("RepoTags").forEach(tag -> tags.add(tag.asText()));
            images.add(new ArchiveImage(tags, manifest(image), List.of()));
        }
        return images;
    }

    private SwarmImageName put(SwarmImageName name, ArchiveImage image) throws InterruptedException {
        for (ArchiveImage.Content child : image.children()) {
            byte[] bytes = child.bytes().toByteArray();
            store.putManifest(name.repository(), Blob.of(bytes).digest(), child.mediaType(), bytes);
        }
        ArchiveImage.Content root = image.root();
        return name.withDigest(store.putManifest(
                name.repository(), name.tag(), root.mediaType(), root.bytes().toByteArray()));
    }

    private void readFiles(BufferedInputStream in) throws IOException {
        in.mark(MAGIC_BYTES);
        boolean compressed = hex(in.readNBytes(MAGIC_BYTES)).startsWith(GZIP_MAGIC);
        in.reset();
        TarHeaderLimit limit = new TarHeaderLimit(compressed ? new GZIPInputStream(in) : in);
        TarArchiveInputStream tar = new TarArchiveInputStream(limit, StandardCharsets.UTF_8.name());
        for (TarArchiveEntry entry = nextEntry(tar, limit); entry != null; entry = nextEntry(tar, limit)) {
            if (Math.max(entry.getName().length(), entry.getLinkName().length()) > MAX_PATH_LENGTH) {
                throw invalid("the archive has a path of more than " + MAX_PATH_LENGTH + " characters");
            }
            if (blobsByPath.size() + linkTargets.size() > MAX_FILES) {
                throw invalid("the archive has more than " + MAX_FILES + " files");
            }
            Path file = Path.of(entry.getName()).normalize();
            String path = file.toString();
            if (entry.isSymbolicLink()) {
                linkTargets.put(
                        path,
                        file.resolveSibling(entry.getLinkName()).normalize().toString());
            } else if (path.equals(CONTENTS_FILE)) {
                contents = readContents(tar);
            } else if (path.equals(INDEX_FILE)) {
                index = readJson(path, tar);
            } else if (entry.isFile() && !UNUSED_FILE.matcher(path).matches()) {
                blobsByPath.put(path, storeFile(path, tar));
            }
            // The unread content of this file must not count as a part of the next header.
            tar.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static TarArchiveEntry nextEntry(TarArchiveInputStream tar, TarHeaderLimit limit) throws IOException {
        limit.startHeader();
        TarArchiveEntry entry = tar.getNextEntry();
        limit.endHeader();
        return entry;
    }

    private static JsonNode readJson(String path, InputStream file) throws IOException {
        byte[] json = file.readNBytes(MAX_CONTENTS_BYTES + 1);
        if (json.length > MAX_CONTENTS_BYTES) {
            throw invalid(path + " has more than " + MAX_CONTENTS_BYTES + " bytes");
        }
        return Manifest.readJson(json);
    }

    private static JsonNode readContents(InputStream file) throws IOException {
        JsonNode images = readJson(CONTENTS_FILE, file);
        int layers = 0;
        for (JsonNode image : images) {
            layers += image.path("Layers").size();
        }
        if (layers > MAX_FILES) {
            throw invalid("the images have more than " + MAX_FILES + " layers");
        }
        return images;
    }

    private Blob storeFile(String path, InputStream content) throws IOException {
        Matcher named = BLOB_FILE.matcher(path);
        Optional<String> digest = named.matches() ? Optional.of("sha256:" + named.group(1)) : Optional.empty();
        if (digest.filter(store.blobs()::claim).filter(store.blobs()::verify).isPresent()) {
            return new Blob(digest.get(), store.blobs().size(digest.get()).orElseThrow());
        }
        try (BlobDirectory.Upload upload = store.startUpload()) {
            upload.append(content);
            Blob blob = upload.commit(digest);
            store.blobs().claim(blob.digest());
            return blob;
        }
    }

    private ArchiveImage.Content manifest(JsonNode image) {
        ObjectNode manifest = JsonNodeFactory.instance.objectNode();
        manifest.put("schemaVersion", 2).put("mediaType", Manifest.OCI_MANIFEST);
        describe(manifest.putObject("config"), "application/vnd.oci.image.config.v1+json", blob(image.path("Config")));
        ArrayNode layers = manifest.putArray("layers");
        for (JsonNode path : image.path("Layers")) {
            Blob layer = blob(path);
            describe(layers.addObject(), layerType(layer), layer);
        }
        return new ArchiveImage.Content(Manifest.OCI_MANIFEST, ByteString.copyFromUtf8(manifest.toString()));
    }

    private static void describe(ObjectNode descriptor, String mediaType, Blob blob) {
        descriptor.put("mediaType", mediaType).put("digest", blob.digest()).put("size", blob.size());
    }

    private Blob blob(JsonNode path) {
        Blob blob = blobsByPath.get(linkTargets.getOrDefault(path.asText(), path.asText()));
        if (blob == null) {
            throw invalid("the archive lacks the file " + RegistryErrors.quote(path.asText()));
        }
        return blob;
    }

    private String layerType(Blob layer) {
        String magic =
                hex(store.blobs().read(layer.digest(), 0, MAGIC_BYTES).getData().toByteArray());
        if (magic.startsWith(GZIP_MAGIC)) {
            return LAYER_TYPE + "+gzip";
        }
        return magic.equals(ZSTD_MAGIC) ? LAYER_TYPE + "+zstd" : LAYER_TYPE;
    }

    private static List<SwarmImageName> names(ArchiveImage image) {
        List<SwarmImageName> names = new ArrayList<>();
        for (String tag : image.names()) {
            SwarmImageName name =
                    SwarmImageName.parse(REGISTRY_PREFIX.matcher(tag).replaceFirst(""));
            if (name.digest().isEmpty()) {
                names.add(name);
            }
        }
        if (names.isEmpty()) {
            throw SkepException.user(
                    "IMAGE_UNNAMED", "an image in the archive has no name", "save the image by name, or use --tag");
        }
        return names;
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    static SkepException invalid(String reason) {
        return SkepException.user(
                "ARCHIVE_INVALID", "cannot load images: " + reason, "send the output of \"docker save IMAGE\"");
    }
}
