package org.skep.plugins.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.skep.api.network.NetworkDriver;
import org.skep.api.volume.VolumeDriver;
import org.skep.daemon.SwarmBundles.Drivers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** The name of a volume or network driver. Each type of driver has its own names. */
record DriverName(Class<?> type, String name) {

    static final String PROPERTY = "skep.driver";
    static final List<Class<?>> TYPES = List.of(VolumeDriver.class, NetworkDriver.class);

    private static final Logger LOG = LoggerFactory.getLogger(DriverName.class);

    /** Returns the drivers that the bundle declares, or has registered without a declaration. */
    static List<DriverName> providedBy(Bundle bundle) {
        return Stream.concat(declaredBy(bundle).stream(), registeredBy(bundle).stream())
                .distinct()
                .toList();
    }

    static List<DriverName> registeredBy(Bundle bundle) {
        return BundleDrivers.services(bundle).stream()
                .filter(service -> service.getProperty(PROPERTY) != null)
                .flatMap(service -> of(
                        List.of((String[]) service.getProperty(Constants.OBJECTCLASS)),
                        service.getProperty(PROPERTY).toString()))
                .toList();
    }

    /** Reads the jar, because the component runtime reports only the components of active bundles. */
    static List<DriverName> declaredBy(Bundle bundle) {
        String header = bundle.getHeaders("").get("Service-Component");
        return Stream.ofNullable(header)
                .flatMap(paths -> Stream.of(paths.split(",")))
                .flatMap(path -> findEntries(bundle, path.strip().replaceFirst("^/", "")))
                .flatMap(path -> Stream.ofNullable(bundle.getEntry(path)))
                .flatMap(entry -> read(bundle, entry))
                .distinct()
                .toList();
    }

    /** The file name may contain wildcards. {@link Bundle#findEntries} would resolve the candidate of a dry run. */
    private static Stream<String> findEntries(Bundle bundle, String path) {
        if (!path.contains("*")) {
            return Stream.of(path);
        }
        Enumeration<String> entries = bundle.getEntryPaths("/" + path.substring(0, path.lastIndexOf('/') + 1));
        Pattern pattern = Pattern.compile(Pattern.quote(path).replace("*", "\\E[^/]*\\Q"));
        return entries == null
                ? Stream.empty()
                : Collections.list(entries).stream().filter(pattern.asMatchPredicate());
    }

    private static Stream<DriverName> read(Bundle bundle, URL entry) {
        try (InputStream in = entry.openStream()) {
            byte[] description = in.readAllBytes();
            // Few of the several hundred components are drivers.
            if (!new String(description, StandardCharsets.UTF_8).contains(PROPERTY)) {
                return Stream.empty();
            }
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            Element root = factory.newDocumentBuilder()
                    .parse(new ByteArrayInputStream(description))
                    .getDocumentElement();
            return elements(root, "property")
                    .filter(property -> property.getAttribute("name").equals(PROPERTY))
                    .flatMap(property -> of(interfaces(property.getParentNode()), property.getAttribute("value")));
        } catch (IOException | SAXException | ParserConfigurationException e) {
            LOG.warn("Cannot read {} of {}: {}", entry.getPath(), bundle.getSymbolicName(), e.toString());
            return Stream.empty();
        }
    }

    private static List<String> interfaces(Node component) {
        return elements((Element) component, "provide")
                .map(service -> service.getAttribute("interface"))
                .toList();
    }

    private static Stream<Element> elements(Element parent, String tag) {
        NodeList nodes = parent.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength()).mapToObj(index -> (Element) nodes.item(index));
    }

    private static Stream<DriverName> of(List<String> interfaces, String name) {
        return TYPES.stream()
                .filter(type -> interfaces.contains(type.getName()))
                .map(type -> new DriverName(type, name));
    }

    Drivers toDrivers() {
        return type == VolumeDriver.class
                ? new Drivers(List.of(name), List.of())
                : new Drivers(List.of(), List.of(name));
    }

    @Override
    public String toString() {
        return (type == VolumeDriver.class ? "volume" : "network") + " driver " + name;
    }
}
