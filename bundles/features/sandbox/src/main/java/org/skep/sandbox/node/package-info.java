/** The part of {@code skep-sandbox} that runs in its nodes. Inactive on other nodes. */
package org.skep.sandbox.node;
