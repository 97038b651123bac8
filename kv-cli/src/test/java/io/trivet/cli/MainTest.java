package io.trivet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.resp.ScriptedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

final class MainTest {
  private static final Pattern OPTION = Pattern.compile("--[a-z][a-z0-9-]+");

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void commandsThatAreNotNamedAreListedWithoutBeingBuilt() {
    CommandLine line = Main.commandLineFor("help", "export");

    assertThat(line.getUsageMessage()).isEqualTo(Main.commandLine().getUsageMessage());
    assertThat(line.getSubcommands().get("export").getCommandSpec().options()).isNotEmpty();
    assertThat(line.getSubcommands().get("import").getCommandSpec().options()).isEmpty();
  }

  @Test
  void helpNamesTheSubcommandsOnStdout() {
    assertThat(run("--help")).isZero();
    assertThat(out.toString()).startsWith("Usage: kv").contains("completion");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void versionNamesTheProductAndItsJava() {
    assertThat(run("--version")).isZero();
    assertThat(out.toString()).startsWith("Trivet ").contains("Java 25");
  }

  @Test
  void missingSubcommandIsAUsageError() {
    assertThat(run()).isEqualTo(2);
    assertThat(err.toString())
        .startsWith("kv: Missing required subcommand")
        .contains("\n  server ", "\n  cluster ")
        .endsWith("Try 'kv --help'.\n");
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void helpIsACommandToo() {
    assertThat(run("help")).isZero();
    assertThat(out.toString()).startsWith("Usage: kv").contains("\n  server ", "\n  cluster ");
    assertThat(run("help", "cluster")).isZero();
    assertThat(out.toString()).contains("Usage: kv cluster");
  }

  /// But for the server's, whose options are its directives.
  @Test
  void helpSpeaksOnlyOfOptionsThatTheCommandHas() {
    List<CommandLine> commands = new ArrayList<>(List.of(Main.commandLine()));
    for (int i = 0; i < commands.size(); i++) {
      CommandLine command = commands.get(i);
      commands.addAll(command.getSubcommands().values());
      if (!command.getCommandName().equals("server")) {
        assertThat(OPTION.matcher(command.getUsageMessage()).results().map(MatchResult::group))
            .as(command.getCommandSpec().qualifiedName())
            .isSubsetOf(command.getCommandSpec().optionsMap().keySet());
      }
    }
    assertThat(commands).hasSizeGreaterThan(10);
  }

  @Test
  void mistypedSubcommandIsAUsageErrorWithASuggestion() {
    assertThat(run("completoin")).isEqualTo(2);
    assertThat(err.toString()).startsWith("kv: ").contains("completoin").contains("kv completion");
  }

  /// Released versions take it, and hand over without loss.
  @Test
  void acceptLossWithoutForceIsPassedOverWithAWarning(@TempDir Path folder) {
    assertThat(run("group", "failover", "--dir", folder.toString(), "--accept-loss")).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("kv: warning: --accept-loss is ignored")
        .contains("no group in");
  }

  @Test
  void stopTakesTheOptionsOfTheOtherCommands(@TempDir Path folder) {
    for (String kind : List.of("group", "cluster")) {
      assertThat(run(kind, "stop", "--dir", folder.toString(), "--user", "ops", "--tls")).isOne();
      assertThat(err.toString()).contains("no " + kind + " in");
    }
  }

  @Test
  void completionIsAScriptForKv() {
    assertThat(run("completion")).isZero();
    assertThat(out.toString()).startsWith("#!/usr/bin/env bash").contains("_complete_kv");
  }

  @Test
  void ioFailureIsOneLineWithoutAStackTrace() {
    assertThat(run("unreachable")).isEqualTo(1);
    assertThat(err.toString()).isEqualTo("kv: no answer from 127.0.0.1:6379\n");
  }

  @Test
  void fileThatIsNotThereIsToldWithTheReason() {
    assertThat(run("group", "status", "127.0.0.1:1", "--password-file", "/no/such")).isEqualTo(1);
    assertThat(run("cluster", "create", "127.0.0.1:1", "--password-file", "/no/such")).isEqualTo(1);
    assertThat(err.toString())
        .isEqualTo(
            """
            kv: /no/such: there is no such file
            kv: /no/such: there is no such file
            Nothing has been changed.
            """);
  }

  @Test
  void benchSaysThatNobodyAnswersAsTheOthersDo() throws IOException {
    ScriptedServer gone = new ScriptedServer(_ -> "");
    gone.close();
    assertThat(run("bench", Integer.toString(gone.port()))).isEqualTo(1);
    assertThat(err.toString())
        .isEqualTo("kv: 127.0.0.1:%d does not answer: Connection refused\n", gone.port());
  }

  private int run(String... args) {
    return Main.commandLine()
        .addSubcommand(new Unreachable())
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(args);
  }

  @Command(name = "unreachable")
  private static final class Unreachable implements Callable<Integer> {
    @Override
    public Integer call() throws IOException {
      throw new IOException("no answer from 127.0.0.1:6379");
    }
  }
}
