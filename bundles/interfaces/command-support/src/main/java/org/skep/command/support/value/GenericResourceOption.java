package org.skep.command.support.value;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.skep.protocol.DiscreteGenericResource;
import org.skep.protocol.GenericResource;

/** Parses and formats user-defined resources: {@code KIND=NUMBER}. */
public final class GenericResourceOption {

    private static final Pattern RESOURCE = Pattern.compile("([^=\\s]+)=(\\d{1,18})");

    private GenericResourceOption() {}

    public static GenericResource parse(String text) {
        Matcher resource = RESOURCE.matcher(text);
        if (!resource.matches()) {
            throw ValueErrors.invalid(text, "a generic resource", "use KIND=NUMBER, such as gpu=2");
        }
        return GenericResource.newBuilder()
                .setDiscreteResourceSpec(DiscreteGenericResource.newBuilder()
                        .setKind(resource.group(1))
                        .setValue(Long.parseLong(resource.group(2))))
                .build();
    }

    public static String kind(GenericResource resource) {
        return resource.hasNamedResourceSpec()
                ? resource.getNamedResourceSpec().getKind()
                : resource.getDiscreteResourceSpec().getKind();
    }

    public static String print(GenericResource resource) {
        return kind(resource) + "="
                + (resource.hasNamedResourceSpec()
                        ? resource.getNamedResourceSpec().getValue()
                        : String.valueOf(resource.getDiscreteResourceSpec().getValue()));
    }
}
