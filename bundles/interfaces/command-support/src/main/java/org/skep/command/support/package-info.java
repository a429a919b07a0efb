/** Options, prompts and layouts that commands of all groups share. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
