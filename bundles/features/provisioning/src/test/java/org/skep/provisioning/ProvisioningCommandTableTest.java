package org.skep.provisioning;

import org.skep.shell.commands.testing.CommandTable;

class ProvisioningCommandTableTest extends CommandTable {

    private static final String TABLE = """
            ADMIN     node create
            """;

    ProvisioningCommandTableTest() {
        super(TABLE);
    }
}
