package org.skep.control.server.validation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.skep.control.server.validation.InvalidSpecCases.bad;
import static org.skep.control.server.validation.InvalidSpecCases.resources;

import com.google.protobuf.Int64Value;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.DiscreteGenericResource;
import org.skep.protocol.GenericResource;
import org.skep.protocol.NamedGenericResource;
import org.skep.protocol.ServiceSpec;

class ResourceValidatorTest {

    static Stream<Arguments> refused() {
        return Stream.of(
                bad(
                        "little CPU",
                        "INVALID_RESOURCES",
                        "0.000999999 is too small (at least 0.001",
                        s -> resources(s).getLimitsBuilder().setNanoCpus(999_999)),
                bad(
                        "negative CPU",
                        "INVALID_RESOURCES",
                        "CPU reservation",
                        s -> resources(s).getReservationsBuilder().setNanoCpus(-1)),
                bad(
                        "little memory",
                        "INVALID_RESOURCES",
                        "4194303 bytes is too small (at least 4 MiB",
                        s -> resources(s).getReservationsBuilder().setMemoryBytes(4_194_303)),
                bad("memory reservation over limit", "INVALID_RESOURCES", "6000000 bytes is greater", s -> {
                    resources(s).getLimitsBuilder().setMemoryBytes(5_000_000);
                    resources(s).getReservationsBuilder().setMemoryBytes(6_000_000);
                }),
                bad(
                        "generic limit",
                        "INVALID_RESOURCES",
                        "gpu cannot be limited",
                        s -> resources(s).getLimitsBuilder().addGeneric(number("gpu", 1))),
                bad(
                        "generic by name",
                        "INVALID_RESOURCES",
                        "gpu cannot be requested by name",
                        s -> resources(s)
                                .getReservationsBuilder()
                                .addGeneric(GenericResource.newBuilder()
                                        .setNamedResourceSpec(NamedGenericResource.newBuilder()
                                                .setKind("gpu")
                                                .setValue("a")))),
                bad(
                        "generic of nothing",
                        "INVALID_RESOURCES",
                        "cannot be requested by name",
                        s -> resources(s).getReservationsBuilder().addGeneric(GenericResource.getDefaultInstance())),
                bad(
                        "generic of no kind",
                        "INVALID_RESOURCES",
                        "\"\" is not a valid generic resource kind",
                        s -> resources(s).getReservationsBuilder().addGeneric(number("", 1))),
                bad(
                        "generic of a bad kind",
                        "INVALID_RESOURCES",
                        "g pu",
                        s -> resources(s).getReservationsBuilder().addGeneric(number("g pu", 1))),
                bad(
                        "no generic",
                        "INVALID_RESOURCES",
                        "gpu=0 is not a positive count (at least 1",
                        s -> resources(s).getReservationsBuilder().addGeneric(number("gpu", 0))),
                bad(
                        "negative generic",
                        "INVALID_RESOURCES",
                        "gpu=-1",
                        s -> resources(s).getReservationsBuilder().addGeneric(number("gpu", -1))),
                bad(
                        "generic twice",
                        "INVALID_RESOURCES",
                        "gpu is given twice",
                        s -> resources(s)
                                .getReservationsBuilder()
                                .addGeneric(number("gpu", 1))
                                .addGeneric(number("gpu", 2))),
                bad(
                        "swap without memory",
                        "INVALID_RESOURCES",
                        "limit memory, too",
                        s -> resources(s).setSwapBytes(Int64Value.of(1))),
                bad(
                        "negative swap",
                        "INVALID_RESOURCES",
                        "-2 bytes",
                        s -> resources(s).setSwapBytes(Int64Value.of(-2))),
                bad(
                        "swappiness",
                        "INVALID_RESOURCES",
                        "101 is out of range (use 0 to 100",
                        s -> resources(s).setMemorySwappiness(Int64Value.of(101))),
                bad(
                        "negative swappiness",
                        "INVALID_RESOURCES",
                        "-2",
                        s -> resources(s).setMemorySwappiness(Int64Value.of(-2))),
                bad(
                        "processes",
                        "INVALID_RESOURCES",
                        "-1 is negative",
                        s -> InvalidSpecCases.container(s).setPidsLimit(-1)));
    }

    @ParameterizedTest
    @MethodSource
    void refused(String code, String fragment, Consumer<ServiceSpec.Builder> change) {
        InvalidSpecCases.assertRefused(code, fragment, change);
    }

    @Test
    void acceptsAllSupportedSettings() {
        ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder();
        resources(spec).setSwapBytes(Int64Value.of(-1)).setMemorySwappiness(Int64Value.of(0));
        resources(spec).getLimitsBuilder().setMemoryBytes(64 << 20).setNanoCpus(1_000_000);
        resources(spec)
                .getReservationsBuilder()
                .setMemoryBytes(64 << 20)
                .addGeneric(number("gpu", 2))
                .addGeneric(number("ssd.fast-1", 1));

        ServiceValidator.check(spec.build());
    }

    @Test
    void acceptsACpuReservationAboveTheLimit() {
        ServiceSpec.Builder spec = ManagerFixture.spec("web").toBuilder();
        resources(spec).getLimitsBuilder().setNanoCpus(250_000_000);
        resources(spec).getReservationsBuilder().setNanoCpus(500_000_000);

        assertThatCode(() -> ServiceValidator.check(spec.build())).doesNotThrowAnyException();
    }

    private static GenericResource.Builder number(String kind, long value) {
        return GenericResource.newBuilder()
                .setDiscreteResourceSpec(
                        DiscreteGenericResource.newBuilder().setKind(kind).setValue(value));
    }
}
