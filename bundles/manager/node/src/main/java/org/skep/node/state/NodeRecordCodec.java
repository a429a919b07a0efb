package org.skep.node.state;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.skep.api.SkepException;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers.Manager;
import org.skep.daemon.ManagerStart;

/** Reads and writes a {@link NodeRecord} as indented JSON. */
final class NodeRecordCodec {

    private static final int VERSION = 2;

    private static final JsonFactory JSON = new JsonFactory();

    private NodeRecordCodec() {}

    static String write(NodeRecord node) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text).useDefaultPrettyPrinter()) {
            out.writeStartObject();
            out.writeNumberField("version", VERSION);
            out.writeStringField("phase", lower(node.phase()));
            out.writeStringField("nodeId", node.nodeId());
            out.writeStringField("clusterId", node.clusterId());
            out.writeStringField("managerStart", lower(node.start()));
            out.writeStringField("listen", node.addresses().listen());
            out.writeStringField("advertise", node.addresses().advertise().toString());
            out.writeStringField("advertiseWanted", node.addresses().requestedAdvertise());
            out.writeStringField("dataPath", node.addresses().dataPath());
            out.writeBooleanField("advertiseTranslated", node.addresses().behindNat());
            out.writeArrayFieldStart("managers");
            for (Manager manager : node.managers()) {
                out.writeStartObject();
                out.writeStringField("nodeId", manager.nodeId());
                out.writeStringField("address", manager.address().toString());
                out.writeEndObject();
            }
            out.writeEndArray();
            out.writeArrayFieldStart("previousManagers");
            for (Endpoint address : node.previousManagers()) {
                out.writeString(address.toString());
            }
            out.writeEndArray();
            out.writeEndObject();
        }
        return text + "\n";
    }

    /** @throws IOException if the text is not a valid record; the message gives the reason */
    static NodeRecord read(String text) throws IOException {
        Map<String, String> fields = new HashMap<>();
        List<Manager> managers = new ArrayList<>();
        List<Endpoint> previousManagers = new ArrayList<>();
        try (JsonParser in = JSON.createParser(text)) {
            expect(in.nextToken(), JsonToken.START_OBJECT);
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                String name = in.currentName();
                if (in.nextToken() == JsonToken.START_ARRAY && name.equals("managers")) {
                    while (in.nextToken() == JsonToken.START_OBJECT) {
                        managers.add(manager(in));
                    }
                    expect(in.currentToken(), JsonToken.END_ARRAY);
                } else if (in.isExpectedStartArrayToken() && name.equals("previousManagers")) {
                    while (in.nextToken() == JsonToken.VALUE_STRING) {
                        previousManagers.add(Endpoint.parse(in.getText(), Endpoint.MANAGER_PORT));
                    }
                    expect(in.currentToken(), JsonToken.END_ARRAY);
                } else {
                    in.skipChildren();
                    fields.put(name, in.getValueAsString(""));
                }
            }
            expect(in.currentToken(), JsonToken.END_OBJECT);
            return record(fields, managers, previousManagers);
        } catch (com.fasterxml.jackson.core.JacksonException | IllegalArgumentException | SkepException e) {
            throw new IOException("it is damaged", e);
        }
    }

    private static Manager manager(JsonParser in) throws IOException {
        Map<String, String> fields = new HashMap<>();
        while (in.nextToken() == JsonToken.FIELD_NAME) {
            String name = in.currentName();
            in.nextToken();
            in.skipChildren();
            fields.put(name, in.getValueAsString(""));
        }
        return new Manager(value(fields, "nodeId"), Endpoint.parse(value(fields, "address"), Endpoint.MANAGER_PORT));
    }

    private static NodeRecord record(
            Map<String, String> fields, List<Manager> managers, List<Endpoint> previousManagers) throws IOException {
        String version = fields.getOrDefault("version", "1");
        if (!version.equals(Integer.toString(VERSION))) {
            throw new IOException(
                    "it has format version " + version + ", but this version of Skep reads version " + VERSION);
        }
        return new NodeRecord(
                value(fields, "nodeId"),
                value(fields, "clusterId"),
                NodeRecord.Phase.valueOf(upper(value(fields, "phase"))),
                ManagerStart.valueOf(upper(value(fields, "managerStart"))),
                new AddressConfig(
                        value(fields, "listen"),
                        Endpoint.parse(value(fields, "advertise"), Endpoint.MANAGER_PORT),
                        value(fields, "advertiseWanted"),
                        value(fields, "dataPath"),
                        // absent in records of earlier versions, which had no NAT support
                        Boolean.parseBoolean(fields.get("advertiseTranslated"))),
                managers,
                previousManagers);
    }

    private static String value(Map<String, String> fields, String name) throws IOException {
        String value = fields.get(name);
        if (value == null) {
            throw new IOException("it is damaged: no " + name);
        }
        return value;
    }

    private static void expect(JsonToken token, JsonToken expected) throws IOException {
        if (token != expected) {
            throw new IOException("it is damaged");
        }
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String upper(String text) {
        return text.toUpperCase(Locale.ROOT);
    }
}
