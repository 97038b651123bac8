package io.trivet.server.acl;

import io.trivet.raft.peer.PeerSecrets;
import io.trivet.server.config.BadValueException;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigRewriteException;
import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.SecretFiles;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.reply.CommandError;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The users of a node as they are now, for the clients of all its members.
///
/// They begin as the configuration defines them. A change is made here at once, or in a cluster by
/// the [UserKeeper], which has every node [#adopt] it.
///
/// Threads: any. Changes exclude each other; who asks waits for nobody.
public final class AccessControl {
  private static final User NOBODY = User.barred("");

  private final Config config;
  private final CommandCatalog catalog;
  private final @Nullable String peerSecret;
  private final JoinSecrets joinSecrets = new JoinSecrets();
  private final DenialLog denials;
  private final LoginBackOff backOff;
  private final Account trusted;
  private final Account ofDefault;
  private final Map<String, Account> accounts = new ConcurrentHashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicReference<Configured> configured;
  private volatile Users defined = Users.NONE;
  private volatile @Nullable UserKeeper keeper;

  private AccessControl(Config config, CommandCatalog catalog, Clock clock) throws IOException {
    Path secretFile = SecretFiles.path(config.get(SecurityOptions.PEER_SECRET_FILE));
    this.peerSecret = secretFile == null ? null : SecretFiles.key(secretFile);
    this.config = config;
    this.catalog = catalog;
    this.denials = new DenialLog(() -> config.get(SecurityOptions.ACLLOG_MAX_LEN));
    this.backOff = new LoginBackOff(clock);
    this.configured = new AtomicReference<>(configuredAtStart(Users.NONE));
    this.trusted = new Account(implied());
    this.ofDefault = new Account(implied());
    accounts.put(User.DEFAULT, ofDefault);
  }

  /// The users of a configuration: of its `user` lines or of its aclfile.
  ///
  /// @throws IOException if they cannot be read; the message says where
  public static AccessControl open(Config config, CommandCatalog catalog, Clock clock)
      throws IOException {
    AccessControl access = new AccessControl(config, catalog, clock);
    UserFile file = access.file();
    Users users = file == null ? access.ofDirectives() : file.read(access.grammar());
    access.configured.set(access.configuredAtStart(users));
    access.adopt(users);
    config.observe(SecurityOptions.REQUIREPASS, _ -> access.followPassword());
    return access;
  }

  private Configured configuredAtStart(Users users) {
    return Configured.atStart(users, file() != null, requirepass());
  }

  private String requirepass() {
    return config.get(SecurityOptions.REQUIREPASS);
  }

  private Users ofDirectives() throws IOException {
    List<User> users = new ArrayList<>();
    for (List<String> words : config.get(SecurityOptions.USER)) {
      try {
        users.add(Users.defined(words, grammar()));
      } catch (BadRuleException bad) {
        String name = words.getFirst();
        String who = RuleText.isWord(name) ? "user " + name : "user"; // else rules may be in it
        throw new IOException(
            "%s: %s: %s".formatted(config.placeOfUser(name), who, bad.getMessage()), bad);
      }
    }
    return Users.of(users);
  }

  /// The default user of whom no rule speaks.
  private User implied() {
    return withPassword(User.barred(User.DEFAULT), requirepass(), "on", "~*", "&*", "+@all");
  }

  /// A user after some rules, with only this password; with none if it is empty.
  public User withPassword(User user, String password, String... rules) {
    try {
      return user.with(List.of(rules), grammar())
          .with(List.of("resetpass", password.isEmpty() ? "nopass" : ">" + password), grammar());
    } catch (BadRuleException bad) {
      throw new IllegalStateException("any text is a password", bad);
    }
  }

  private synchronized void followPassword() throws BadValueException {
    User own = defined.find(User.DEFAULT);
    if (own != null && keeper != null) {
      throw new BadValueException("the cluster keeps the user default: use ACL SETUSER");
    }
    adopt(own == null ? defined : defined.with(withPassword(own, requirepass())));
  }

  /// How rules are read now.
  public Grammar grammar() {
    String channels = config.get(SecurityOptions.ACL_PUBSUB_DEFAULT);
    return new Grammar(catalog, channels.equals("allchannels"));
  }

  /// The file of users; null if there is none.
  public @Nullable UserFile file() {
    String name = DirectiveText.unicode(config.get(SecurityOptions.ACLFILE));
    return name.isEmpty() ? null : new UserFile(config.get(DurabilityOptions.DIR).resolve(name));
  }

  public DenialLog denials() {
    return denials;
  }

  public LoginBackOff backOff() {
    return backOff;
  }

  /// That of clients who have not said who they are.
  public Account ofDefault() {
    return ofDefault;
  }

  /// That of other nodes, which have checked their clients themselves.
  public Account trusted() {
    return trusted;
  }

  /// Whether clients have to say who they are.
  public boolean isLoginRequired() {
    return !ofDefault.user().isOpen();
  }

  /// The account that a password opens, or null. An unknown name costs a hash like any.
  public @Nullable Account logIn(String name, Bytes password) {
    Account account = accounts.get(name);
    if (!(account == null ? NOBODY : account.user()).accepts(password)) {
      return null;
    }
    joinSecrets.loggedIn(password);
    return account;
  }

  /// Whether the default user has this password: bytes, one in each char. This is not a login.
  public boolean isDefaultPassword(String password) {
    return ofDefault.user().accepts(RuleText.bytes(password));
  }

  /// The user of a name, or null.
  public @Nullable User find(String name) {
    Account account = accounts.get(name);
    return account == null ? null : account.user();
  }

  /// The users that rules have defined.
  public Users defined() {
    return defined;
  }

  /// Those, and the default user in any case.
  public Users all() {
    return defined.with(ofDefault.user());
  }

  /// What lets a new node join: the secret of `peer-secret-file`, or else passwords (ADR 0150).
  public PeerSecrets peerSecrets() {
    return peerSecret == null ? joinSecrets.current() : new PeerSecrets(List.of(peerSecret), true);
  }

  /// Whether this node is configured with a secret for joining that no backup contains.
  public boolean hasJoinSecret() {
    return peerSecret != null || joinSecrets.hasConfiguredPassword();
  }

  /// The cluster has no node of a release that joins only by password hash (ADR 0172).
  public void peersDeriveSecrets() {
    joinSecrets.peersDerive();
  }

  /// What a file has to say. Not what follows from requirepass: that would override it for good.
  public Users toBeWritten() {
    boolean isImplied = ofDefault.user().definition().equals(implied().definition());
    return isImplied ? defined.without(List.of(User.DEFAULT)) : defined;
  }

  /// CONFIG REWRITE: writes the configuration file, with `user` lines unless there is an aclfile.
  /// Waits for the disk.
  public void rewriteConfiguration() throws ConfigRewriteException {
    Users users = file() == null ? toBeWritten() : Users.NONE;
    String password = requirepass();
    config.rewrite(users.all().stream().map(User::definition).toList());
    configure(
        now -> (now.isFile() ? now : now.withWrittenUsers(users)).withWrittenPassword(password));
  }

  /// ACL LOAD has put these users of the aclfile in force.
  public void loaded(Users users) {
    configure(now -> now.withLoadedUsers(users));
  }

  /// ACL SAVE has written these users to the aclfile.
  public void saved(Users users) {
    configure(now -> now.withWrittenUsers(users));
  }

  private void configure(UnaryOperator<Configured> change) {
    configured.updateAndGet(change);
    UserKeeper decider = keeper;
    if (decider != null) {
      decider.configurationChanged();
    }
  }

  /// What the next start would read, as far as this process knows.
  public Configured configured() {
    return configured.get();
  }

  /// From now on changes are another's to decide on.
  public void keptBy(UserKeeper decider) {
    keeper = decider;
  }

  /// Whether [#change] is done when it returns.
  public boolean changesAtOnce() {
    return keeper == null;
  }

  /// Changes the users, as [UserKeeper#propose] says.
  public void change(UnaryOperator<Users> change, Consumer<@Nullable CommandError> done) {
    UserKeeper decider = keeper;
    if (decider == null) {
      done.accept(changeHere(change));
    } else {
      decider.propose(change, done);
    }
  }

  private synchronized @Nullable CommandError changeHere(UnaryOperator<Users> change) {
    try {
      adopt(change.apply(defined));
      return null;
    } catch (CommandError refusal) {
      return refusal;
    }
  }

  /// Goes by these users from now on, and tells the listeners.
  public synchronized void adopt(Users users) {
    defined = users;
    Users all = users.find(User.DEFAULT) == null ? users.with(implied()) : users;
    for (User user : all.all()) {
      accounts.computeIfAbsent(user.name(), _ -> new Account(user)).update(user);
    }
    for (String name : List.copyOf(accounts.keySet())) {
      if (all.find(name) == null) {
        Objects.requireNonNull(accounts.remove(name)).delete();
      }
    }
    joinSecrets.update(all, requirepass());
    listeners.forEach(Runnable::run);
  }

  /// Has something run after each change; it must not wait.
  public void listen(Runnable listener) {
    listeners.add(listener);
  }

  /// Ends that.
  public void forget(Runnable listener) {
    listeners.remove(listener);
  }
}
