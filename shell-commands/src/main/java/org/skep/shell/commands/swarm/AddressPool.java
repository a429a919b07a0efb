package org.skep.shell.commands.swarm;

import org.skep.api.network.Cidr;
import org.skep.command.support.value.ValueErrors;
import picocli.CommandLine.ITypeConverter;

/**
 * An address pool from which networks get their subnets.
 *
 * @param text the pool in CIDR notation
 */
record AddressPool(String text, Cidr range) {

    static final class Converter implements ITypeConverter<AddressPool> {
        @Override
        public AddressPool convert(String text) {
            return Cidr.parse(text)
                    .filter(range -> range.bits() == Cidr.IPV4_BITS)
                    .map(range -> new AddressPool(text, range))
                    .orElseThrow(() -> ValueErrors.invalid(text, "an address pool", "use CIDR, such as 10.20.0.0/16"));
        }
    }
}
