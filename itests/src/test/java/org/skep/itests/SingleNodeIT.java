package org.skep.itests;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;

/** Tests one daemon with the process runtime. The classes that restart the daemon run last. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class SingleNodeIT {

    private static SkepNode node;

    @BeforeAll
    static void start() {
        node = SkepNode.started("single-node");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Nested
    @Order(1)
    class BatchCheck extends BatchCheckCases {
        BatchCheck() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(2)
    class BadInput extends BadInputCases {
        BadInput() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(3)
    class SetupExample extends SetupExampleCases {
        SetupExample() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(4)
    class Prompt extends PromptCases {
        Prompt() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(5)
    class Shell extends ShellCases {
        Shell() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(6)
    class DockerApi extends DockerApiCases {
        DockerApi() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(7)
    class Stacks extends StackCases {
        Stacks() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(8)
    class StoppedBundles extends StoppedBundleCases {
        StoppedBundles() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(9)
    class Plugins extends PluginCases {
        Plugins() {
            super(SingleNodeIT.node);
        }
    }

    @Nested
    @Order(10)
    class Services extends ProcessServiceCases {
        Services() {
            super(SingleNodeIT.node);
        }
    }
}
