package io.trivet.cli.tier;

import picocli.CommandLine.Command;

/// `kv tier`.
@Command(
    name = "tier",
    mixinStandardHelpOptions = true,
    description = "Inspects and repairs cold values in object storage.",
    subcommands = {TierStatus.class, TierVerify.class, TierDiscard.class, TierForget.class})
public final class TierCommands {}
