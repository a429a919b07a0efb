/** Options and arguments of commands that change services. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.service;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
