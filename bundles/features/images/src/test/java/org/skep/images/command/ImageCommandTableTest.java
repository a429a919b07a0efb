package org.skep.images.command;

import org.skep.images.SwarmImages;
import org.skep.shell.commands.testing.CommandTable;

class ImageCommandTableTest extends CommandTable {

    private static final String TABLE = """
            ADMIN     image credentials
            OPERATOR  image load
            OPERATOR  image prune
            OPERATOR  image rm, image remove
            VIEWER    image ls, image list
            """;

    ImageCommandTableTest() {
        super(TABLE);
    }

    @Override
    protected Object fakeDependency(Class<?> type) {
        return type == SwarmImages.class ? new FakeSwarmImages() : super.fakeDependency(type);
    }
}
