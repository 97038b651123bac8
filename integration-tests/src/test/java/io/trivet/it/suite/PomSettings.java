package io.trivet.it.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/// What the POMs say about a module's test JVMs, so that a unit runs as it would under Maven.
final class PomSettings {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}]+)}");

  private final Map<String, String> properties = new HashMap<>();
  private final Map<String, String> variables;
  private final Map<String, String> systemProperties;

  PomSettings(Path root, String module) throws IOException {
    Document parent = parse(root.resolve("pom.xml"));
    Document own = parse(root.resolve(module).resolve("pom.xml"));
    properties.putAll(children(parent, "properties"));
    properties.putAll(children(own, "properties"));
    properties.put("maven.multiModuleProjectDirectory", root.toString());
    properties.put("trivet.requireRedis", "true");
    variables = children(parent, "environmentVariables");
    systemProperties = children(parent, "systemPropertyVariables");
  }

  /// Hides the machine's AWS credentials, and points AWS clients at a closed port.
  void guard(Map<String, String> environment) {
    Stream.of(expand("${aws.hidden.variables}").split(",")).forEach(environment::remove);
    variables.forEach((name, value) -> environment.put(name, expand(value)));
  }

  List<String> jvmOptions() {
    List<String> options =
        new ArrayList<>(List.of(expand("-ea ${jvm.flags} ${jvm.test.flags}").split("\\s+")));
    options.add(expand("-Djava.library.path=${native.directory}"));
    systemProperties.forEach((name, value) -> options.add("-D" + name + "=" + expand(value)));
    return options;
  }

  /// Whether a class runs with every access to native memory checked.
  boolean checksMemory(String className) {
    Path source = Path.of(className.replace('.', '/') + ".java");
    String globs = properties.get("checked.tests");
    return globs != null
        && source.getFileSystem().getPathMatcher("glob:{" + globs + "}").matches(source);
  }

  private String expand(String text) {
    return REFERENCE
        .matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                expand(Objects.requireNonNull(properties.get(found.group(1)), found.group()))));
  }

  /// The children of the first element with a name, which is the project's or Surefire's.
  private static Map<String, String> children(Document pom, String name) {
    Map<String, String> values = new TreeMap<>();
    Node parent = pom.getElementsByTagName(name).item(0);
    for (Node child = parent == null ? null : parent.getFirstChild();
        child != null;
        child = child.getNextSibling()) {
      if (child instanceof Element element) {
        values.put(element.getTagName(), element.getTextContent());
      }
    }
    return values;
  }

  private static Document parse(Path pom) throws IOException {
    try {
      return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("cannot parse " + pom, e);
    }
  }
}
