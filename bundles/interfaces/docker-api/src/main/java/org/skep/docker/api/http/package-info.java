/** Request handling that all Docker API endpoints share: versions, routing, authorization, filters and errors. */
package org.skep.docker.api.http;
