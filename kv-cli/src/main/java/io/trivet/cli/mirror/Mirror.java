package io.trivet.cli.mirror;

import picocli.CommandLine.Command;

/// `kv mirror`: the subcommands for links.
@Command(
    name = "mirror",
    mixinStandardHelpOptions = true,
    subcommands = {
      MirrorCreate.class,
      MirrorRun.class,
      MirrorStatus.class,
      MirrorVerify.class,
      MirrorFailover.class,
      MirrorReseed.class,
      MirrorRemove.class
    },
    description = "Sends all changes to another Trivet, to a Redis or Valkey, or to a stream.")
public final class Mirror {}
