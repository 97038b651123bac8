package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.acl.User;
import io.trivet.server.acl.Users;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.session.Entrance;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An edited configuration takes effect at a restart, once; a stale one undoes nothing. The test is
/// the map's quorum, for two nodes.
final class ConfiguredUsersTest {
  private record Node(NodeFixture fixture, NodeClient admin, MapUsers users) {}

  private final Map<String, Node> nodes = new TreeMap<>();
  private final Deque<ClusterMap> proposals = new ArrayDeque<>();
  private ClusterMap map = map(Map.of());

  @TempDir Path folder;

  @AfterEach
  void close() {
    nodes.values().forEach(node -> node.fixture().close());
  }

  @Test
  void anEditTakesEffectOnceInARollingRestart() throws IOException {
    create("shop", "former");
    restart("n1", "shop", "new");
    assertThat(users()).isEqualTo("new shop");
    ask("n1", "ACL SETUSER later");
    restart("n2", "shop", "new");
    restart("n1", "shop", "new");
    assertThat(users()).isEqualTo("later new shop");
  }

  @Test
  void aStaleFileUndoesNothingAndARollbackIsAnEdit() throws IOException {
    create("a");
    restart("n1", "b");
    restart("n2", "a");
    assertThat(users()).isEqualTo("b");
    restart("n1", "a");
    assertThat(users()).isEqualTo("a");
  }

  @Test
  void anEditThatALaterOneHasOvertakenIsNotAppliedAgain() throws IOException {
    create("a");
    restart("n1", "b");
    restart("n1", "c");
    restart("n2", "b");
    assertThat(users()).isEqualTo("c");
  }

  @Test
  void aNodeThatStartsWithAnOutdatedMapDecidesOnTheNewest() throws IOException {
    create("a");
    ClusterMap outdated = map;
    restart("n1", "b");
    ask("n1", "ACL SETUSER later");
    start("n2", false, withFile("n2", "b")).users().follow(outdated);
    settle();
    assertThat(users()).isEqualTo("b later");
  }

  @Test
  void anEmptyDiskBringsOnlyWhatTheClusterHasNeverSeen() throws IOException {
    create("a");
    restart("n1", "b");
    restart("n2", "b");
    ask("n1", "ACL SETUSER later");
    for (String[] directives : List.of(withFile("n2", "a"), new String[0])) {
      start("n2", true, directives);
      settle();
      assertThat(users()).isEqualTo("b later");
    }
    start("n2", true, withFile("n2", "c"));
    settle();
    assertThat(users()).isEqualTo("c");
  }

  @Test
  void anUpgradeUndoesNothingAndTheNextEditCounts() throws IOException {
    create("a");
    ask("n1", "ACL SETUSER later");
    map = map(Map.of(MapUsers.SETTING, setting(MapUsers.SETTING), ClusterMap.PEER_VERSION, "2"));
    nodes.values().forEach(node -> node.fixture().close());
    nodes.clear();
    restart("n1", "a");
    restart("n2", "a");
    assertThat(map.version()).as("nothing new is written").isOne();
    map = map.nextWith(ClusterMap.PEER_VERSION, "3");
    settle();
    assertThat(users()).isEqualTo("a later");
    restart("n2", "b");
    assertThat(users()).isEqualTo("b");
  }

  @Test
  void aFileThatWasLoadedOrSavedIsNoEdit() throws IOException {
    create("a");
    String[] directives = withFile("n1", "b");
    ask("n1", "ACL LOAD");
    ask("n2", "ACL SETUSER c");
    start("n1", false, directives);
    settle();
    ask("n1", "ACL SAVE");
    ask("n2", "ACL SETUSER d");
    start("n1", false, directives);
    settle();
    assertThat(users()).isEqualTo("b c d");
    restart("n1", "b");
    assertThat(users()).as("a saved user is removed again").isEqualTo("b");
  }

  @Test
  void userLinesAreLikeAFileDownToTheLast() throws IOException {
    create(startWith("n1", "user a", "user b"), start("n2", true));
    startWith("n1", "user a");
    settle();
    assertThat(users()).isEqualTo("a");
    start("n1", false);
    settle();
    assertThat(users()).isEmpty();
  }

  /// That is how an operator prepares for ACL SAVE.
  @Test
  void addingAnEmptyAclfileRemovesNoUser() throws IOException {
    create(startWithPassword("n1", "first"), startWithPassword("n2", "first"));
    ask("n1", "ACL SETUSER app");
    startWith("n1", "requirepass first", "aclfile " + withFile("n1")[1]);
    settle();
    assertThat(users()).isEqualTo("app");
  }

  @Test
  void movingUserLinesToAFileIsNoEdit() throws IOException {
    create(startWith("n1", "user a"), startWith("n2", "user a"));
    ask("n1", "ACL SETUSER later");
    restart("n1", "a");
    assertThat(users()).isEqualTo("a later");
    restart("n1", "b");
    assertThat(users()).isEqualTo("b");
  }

  @Test
  void aLostConfigurationNeitherRemovesUsersNorOpensTheCluster() throws IOException {
    create("a", "default off");
    start("n1", false);
    settle();
    restart("n2");
    assertThat(users()).isEqualTo("a default");
  }

  @Test
  void anEditRemovesTheDefaultUserOnlyIfTheFileHadDefinedIt() throws IOException {
    create("a");
    ask("n1", "ACL SETUSER default off");
    restart("n1", "b");
    assertThat(users()).isEqualTo("b default");
    restart("n1", "b", "default on >first");
    assertThat(passwords()).containsExactly("first");
    restart("n1", "c");
    assertThat(users()).isEqualTo("c");
  }

  @Test
  void anEditedRequirepassIsThePasswordOfADefaultUserThatTheMapKeeps() throws IOException {
    create(startWithPassword("n1", "first"), startWithPassword("n2", "first"));
    ask("n1", "ACL SETUSER app");
    ask("n1", "ACL SETUSER default resetpass >second");
    startWithPassword("n1", "first");
    settle();
    assertThat(passwords()).containsExactly("second");
    startWithPassword("n1", "third");
    settle();
    assertThat(passwords()).containsExactly("third");
    ask("n1", "ACL SETUSER default resetpass >fourth");
    startWithPassword("n2", "third");
    start("n1", false);
    settle();
    assertThat(passwords()).containsExactly("fourth");
    assertThat(users()).isEqualTo("app default");
  }

  @Test
  void aChangeIsNotInDoubtIfOnlyRecordsOfOtherNodesCameBetween() throws IOException {
    create("a");
    NodeClient admin = node("n1").admin();
    admin.send("ACL", "SETUSER", "later");
    for (String other : List.of("n3", "n4")) {
      map =
          map.nextWith(ConfiguredUsers.USERS, setting(ConfiguredUsers.USERS) + " " + other + "=x");
    }
    settle();
    assertThat(admin.take()).isEqualTo("+OK\r\n");
    assertThat(users()).isEqualTo("a later");
  }

  @Test
  void anotherAclPubsubDefaultIsNoEditButARuleForChannelsIs() throws IOException {
    create("a (+get)");
    ask("n1", "ACL SETUSER later");
    startWithAllChannels(withFile("n1", "a (+get)"));
    assertThat(users()).isEqualTo("a later");
    startWithAllChannels(withFile("n1", "a resetchannels (resetchannels +get)"));
    assertThat(users()).isEqualTo("a");
  }

  @Test
  void aFileThatWasLoadedOrSavedIsNoEditUnderAnotherAclPubsubDefault() throws IOException {
    create("a");
    String[] directives = withFile("n1", "b");
    for (String command : List.of("LOAD", "SAVE")) {
      ask("n1", "ACL " + command);
      ask("n2", "ACL SETUSER after" + command);
      startWithAllChannels(directives);
      assertThat(users()).contains("after" + command);
    }
  }

  @Test
  void fromPeerVersion4AnEditRemovesOnlyUsersThatThisNodeHadDefined() throws IOException {
    create("a", "b");
    ask("n2", "ACL SETUSER early");
    map = map.nextWith(ClusterMap.PEER_VERSION, "4");
    ask("n2", "ACL SETUSER late");

    restart("n1", "a", "c");
    assertThat(users()).isEqualTo("a c early late");

    restart("n2", "a", "late"); // it has never had c
    assertThat(users()).isEqualTo("a c early late");

    ask("n1", "ACL SETUSER c2");
    restart("n1", "d");
    assertThat(users()).isEqualTo("c2 d early late");
    restart("n2", "d"); // the same edit, on the only node that had the user
    assertThat(users()).isEqualTo("c2 d early");
  }

  @Test
  void aLostDiskOrConfigurationRemovesNoUserOfThatNode() throws IOException {
    create("a");
    map = map.nextWith(ClusterMap.PEER_VERSION, "4");
    restart("n1", "a", "b");
    restart("n2", "a", "c");
    start("n1", true, withFile("n1", "a"));
    start("n2", false);
    settle();
    assertThat(users()).isEqualTo("a b c");
  }

  @Test
  void anEditThatOlderNodesCannotReadIsNotApplied() throws IOException {
    create("a +backup|done");
    restart("n1", "b +@all -upgrade");
    assertThat(users()).isEqualTo("a");
  }

  private void startWithAllChannels(String[] file) throws IOException {
    start("n1", false, file[0], file[1], "--acl-pubsub-default", "allchannels");
    settle();
  }

  /// Another fingerprint of the same configuration would make it an edit after an upgrade.
  @Test
  void fingerprintsNeverChange() throws IOException {
    create("app on >secret ~app:* &news +@all -@dangerous +keys (%R~other:* +get)");
    assertThat(setting(ConfiguredUsers.USERS)).startsWith("f746ef9a55d1b33ff ");
  }

  private void create(String... users) throws IOException {
    create(start("n1", true, withFile("n1", users)), start("n2", true, withFile("n2", users)));
  }

  private void create(Node first, Node second) throws IOException {
    Map<String, String> settings = new TreeMap<>(second.users().wishes());
    settings.putAll(first.users().wishes());
    settings.put(ClusterMap.PEER_VERSION, "3");
    map = map(settings);
    settle();
  }

  private void restart(String name, String... users) throws IOException {
    start(name, false, withFile(name, users));
    settle();
  }

  private String[] withFile(String name, String... users) throws IOException {
    Path file = folder.resolve(name + ".acl");
    Files.write(file, Stream.of(users).map(user -> "user " + user).toList());
    return new String[] {"--aclfile", file.toString()};
  }

  private Node startWithPassword(String name, String password) throws IOException {
    return startWith(name, "requirepass " + password);
  }

  private Node startWith(String name, String... lines) throws IOException {
    return start(
        name, false, Files.write(folder.resolve(name + ".conf"), List.of(lines)).toString());
  }

  private Node start(String name, boolean isDiskEmpty, String... directives) {
    SettableClock clock = new SettableClock(0);
    NodeFixture fixture = new NodeFixture(AllCommands.declared(), null, clock, directives);
    NodeClient admin = fixture.connect(Entrance.PEER);
    AccessControl access = fixture.access().access();
    MapUsers users =
        new MapUsers(access, new NodeId(name), isDiskEmpty, proposals::add, admin.loop(), clock);
    Node node = new Node(fixture, admin, users);
    Node before = nodes.put(name, node);
    if (before != null) {
      before.fixture().close();
    }
    return node;
  }

  /// Commits the first proposal for each next version, until there are no more.
  private void settle() throws IOException {
    do {
      for (Node node : nodes.values()) {
        node.users().follow(map);
      }
      proposals.removeIf(proposal -> proposal.version() <= map.version());
      map = Objects.requireNonNullElse(proposals.peek(), map);
    } while (!proposals.isEmpty());
  }

  private void ask(String name, String line) throws IOException {
    node(name).admin().send(line.split(" "));
    settle();
    assertThat(node(name).admin().take()).isEqualTo("+OK\r\n");
  }

  /// The names of the users, on which all nodes agree.
  private String users() {
    Users users = access("n1").defined();
    assertThat(access("n2").defined().encode()).isEqualTo(users.encode());
    return users.all().stream().map(User::name).collect(Collectors.joining(" "));
  }

  private List<String> passwords() {
    return Stream.of("first", "second", "third", "fourth")
        .filter(password -> access("n2").logIn(User.DEFAULT, Bytes.utf8(password)) != null)
        .toList();
  }

  private AccessControl access(String name) {
    return node(name).fixture().access().access();
  }

  private Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private String setting(String name) {
    return Objects.requireNonNull(map.settings().get(name));
  }

  private static ClusterMap map(Map<String, String> settings) {
    NodeAddress unused = new NodeAddress("127.0.0.1", 1);
    List<MapNode> both =
        Stream.of("n1", "n2").map(id -> new MapNode(new NodeId(id), "", unused, unused)).toList();
    return new ClusterMap(Maps.CLUSTER, 1, List.of(), both, List.of(), new TreeMap<>(settings));
  }
}
