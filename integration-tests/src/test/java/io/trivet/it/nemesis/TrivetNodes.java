package io.trivet.it.nemesis;

import io.trivet.it.process.Folder;
import io.trivet.it.process.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Nodes of Trivet from configuration files, as an operator would start them: a single node on a
/// ground of one, a group of primary, standby and voter on a ground of three.
///
/// Sizes and times of the storage are chosen by the seed, small enough that segments roll and
/// checkpoints happen within a run. Threads: the test thread.
public final class TrivetNodes implements Target {
  static final int DATA_HEAP_MB = 256;
  private static final int VOTER_HEAP_MB = 96;

  /// The member of a group that holds no copy.
  static final int VOTER = 3;

  private static final int TOOL_HEAP_MB = 64;
  private static final String PASSWORD = "password-of-the-nemesis";

  private static final List<List<String>> SETTINGS =
      List.of(
          List.of("appendfsync", "everysec", "everysec", "always"),
          List.of("wal-segment-size", "1mb", "4mb", "16mb"),
          List.of("checkpoint-interval-ms", "250", "1000", "10000"),
          List.of("wal-keep-size", "0", "1mb", "256mb"),
          List.of("confirmed-reads", "no", "no", "yes"),
          List.of("requirepass", "\"\"", PASSWORD, PASSWORD),
          List.of("io-threads", "1", "3", "3"));

  private final String name;

  /// Below the disk, so that a power cut takes them if their names were not synced.
  private static final String NEW_FOLDERS = "var/data";

  private final List<Member> members = new ArrayList<>();
  private final Ground ground;
  private final Path folder;
  private final List<String> chosen;
  private final IntFunction<Part> parts;

  /// Null if the members know each other by address.
  private final @Nullable HostsFile hosts;

  private @Nullable Member clone;

  /// A member's part in the whole.
  ///
  /// @param heapMb what it needs for it
  /// @param lines of its configuration
  record Part(int heapMb, List<String> lines) {
    Part {
      lines = List.copyOf(lines);
    }
  }

  /// On machines that cannot fail.
  ///
  /// @param chosen lines of the configuration, the same for all members but for the name of the
  ///   member, `n1` and so on, in the place of `MEMBER`
  public TrivetNodes(Ground ground, Path folder, List<String> chosen) {
    this(ground, folder, Set.of(), chosen);
  }

  /// @param kinds of faults that it must be possible to do
  /// @param seed chooses the settings
  TrivetNodes(Ground ground, Path folder, Set<FaultKind> kinds, long seed) {
    this(ground, folder, kinds, chosen(seed));
  }

  /// @param chosen lines of the configuration, the same for all members
  TrivetNodes(Ground ground, Path folder, Set<FaultKind> kinds, List<String> chosen) {
    this(
        ground.members() > 1 ? "group" : "node",
        ground,
        folder,
        kinds,
        chosen,
        number -> group(ground, number, kinds));
  }

  /// @param word what they are together
  /// @param parts what each has to do there
  TrivetNodes(
      String word,
      Ground ground,
      Path folder,
      Set<FaultKind> kinds,
      List<String> chosen,
      IntFunction<Part> parts) {
    this.ground = ground;
    this.folder = folder;
    this.chosen = List.copyOf(chosen);
    this.parts = parts;
    this.hosts = hasNames(kinds) ? new HostsFile(ground, folder.resolve("hosts")) : null;
    this.name =
        "trivet %s, %s%s"
            .formatted(
                word,
                chosen.isEmpty() ? "plain" : chosen.getFirst(),
                password().isEmpty() ? "" : ", password");
    for (int number = 1; number <= ground.members(); number++) {
      List<String> command = configure(number, number, List.of(), hosts);
      members.add(member(ground, number, disk(number), command, kinds));
    }
  }

  private static boolean hasNames(Set<FaultKind> kinds) {
    return kinds.stream().anyMatch(FaultKind::needsNames);
  }

  /// Writes the configuration of a member that runs at a place, and returns its command.
  private List<String> configure(
      int number, int place, List<String> more, @Nullable HostsFile names) {
    List<String> lines = new ArrayList<>();
    for (String line : chosen) {
      lines.add(line.replace("MEMBER", "n" + number));
    }
    lines.addAll(own(ground, place, disk(place)));
    Part part = parts.apply(number);
    lines.addAll(part.lines());
    lines.addAll(more);
    Path file = folder.resolve("n" + place + ".conf");
    write(file, lines);
    List<String> command =
        Command.behind(NodeProcess.command(part.heapMb()), List.of(file.toString()));
    return names == null ? command : names.usedBy(command);
  }

  private Path disk(int place) {
    return folder.resolve("n" + place);
  }

  /// Where a member has its data.
  public static Path data(Member member) {
    return member.folder().resolve(NEW_FOLDERS);
  }

  private static Member member(
      Ground ground, int number, Path disk, List<String> command, Set<FaultKind> kinds) {
    if (kinds.stream().noneMatch(FaultKind::isOfMachines)) {
      return new Member(number, ground.at(number, command), disk);
    }
    FaultyMachine machine = new FaultyMachine(disk);
    return new Member(number, ground.at(number, machine.under(command)), disk, machine);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<Member> members() {
    return members;
  }

  @Override
  public void start() {
    members.forEach(Member::start);
  }

  @Override
  public String password() {
    return chosen.contains("requirepass " + PASSWORD) ? PASSWORD : "";
  }

  @Override
  public TrivetNodes nodes() {
    return this;
  }

  /// Whether a write is synced before it is acknowledged.
  boolean syncsEveryWrite() {
    return chosen.contains("appendfsync always");
  }

  /// The host and port under which an operator knows a member.
  String address(int number) {
    InetSocketAddress client = ground.client(number);
    return hosts == null ? text(client) : ground.hostName(number) + ":" + client.getPort();
  }

  /// The command that runs `kv` with these arguments at the clients' place, logged in.
  List<String> tool(List<String> arguments) {
    List<String> command = Command.behind(NodeProcess.kv(TOOL_HEAP_MB), arguments);
    if (hosts != null) {
      command = new HostsFile(ground, folder.resolve("hosts-of-tools")).usedBy(command);
    }
    if (!password().isEmpty()) {
      command = Command.behind(List.of("env", "REDISCLI_AUTH=" + password()), command);
    }
    return ground.at(Ground.CLIENTS, command);
  }

  /// The members resolve no name until [#heal].
  void failDns() {
    Objects.requireNonNull(hosts, "hosts file").clear();
  }

  /// A process with the configuration of a member and an empty disk, at the spare place; not
  /// started. Its name leads to itself there, as in a container. [#heal] kills it.
  ///
  /// @param more lines of its configuration
  Member cloneOf(int number, List<String> more) {
    int place = ground.spare();
    HostsFile names = new HostsFile(ground, folder.resolve("hosts-of-clone"));
    names.move(number, place);
    Folder.remove(disk(place));
    clone = new Member(place, ground.at(place, configure(number, place, more, names)), disk(place));
    return clone;
  }

  @Override
  public void heal() {
    killClone();
    if (hosts != null) {
      hosts.restore();
    }
    members.forEach(Member::heal);
  }

  @Override
  public void close() {
    killClone();
    members.forEach(Member::close);
  }

  private void killClone() {
    if (clone != null) {
      clone.kill();
    }
  }

  @Override
  public boolean isGroup() {
    return members.size() > 1;
  }

  /// Lines of a configuration.
  static List<String> chosen(long seed) {
    Random random = new Random(seed);
    return SETTINGS.stream()
        .map(setting -> setting.getFirst() + " " + setting.get(1 + random.nextInt(3)))
        .toList();
  }

  private static List<String> own(Ground ground, int number, Path disk) {
    InetSocketAddress address = ground.client(number);
    return List.of(
        "port " + address.getPort(),
        "bind " + address.getHostString(),
        "protected-mode no",
        "metrics-port " + ground.metrics(number).getPort(),
        "metrics-bind " + address.getHostString(),
        "enable-debug-command yes",
        "dir " + disk.resolve(NEW_FOLDERS));
  }

  private static Part group(Ground ground, int number, Set<FaultKind> kinds) {
    if (ground.members() == 1) {
      return new Part(DATA_HEAP_MB, List.of());
    }
    List<String> lines = new ArrayList<>(List.of("node-id n" + number));
    IntStream.rangeClosed(1, ground.members())
        .mapToObj(member ->
            "group-member n%d %s %s %s"
                .formatted(
                    member,
                    member == VOTER ? "voter" : "data",
                    text(ground.client(member)),
                    hasNames(kinds)
                        ? ground.hostName(member) + ":" + ground.peer(member).getPort()
                        : text(ground.peer(member))))
        .forEach(lines::add);
    return new Part(number == VOTER ? VOTER_HEAP_MB : DATA_HEAP_MB, lines);
  }

  private static String text(InetSocketAddress address) {
    return address.getHostString() + ":" + address.getPort();
  }

  private static void write(Path file, List<String> lines) {
    try {
      Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
