/** Stacks that plug-ins deploy, such as the stacks of a Git repository. */
@Version("0.3.0")
@Export
package org.skep.api.stack;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
