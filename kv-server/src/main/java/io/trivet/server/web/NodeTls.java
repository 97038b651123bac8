package io.trivet.server.web;

import javax.net.ssl.SSLContext;

/// How a client inside a node uses TLS on client ports (ADR 0175).
///
/// @param distance 0 if the nodes' addresses are TLS ports. Otherwise they are plain-text ports,
///   and the client first tries the TLS port that is this far above
public record NodeTls(SSLContext context, int distance) {}
