// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cairn.endtoend.Eventually;
import io.cairn.environment.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Drives Chromium or Firefox through the few WebDriver calls that the tests need. */
final class Browser implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Gson JSON = new Gson();

  /** WebDriver's JSON key for element references. */
  private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

  /** WebDriver's key codes. */
  static final String ENTER = "\uE007";

  static final String CONTROL = "\uE009";

  static final String DOWN = "\uE015";

  static final String ESCAPE = "\uE00C";

  private final HttpClient client = HttpClient.newHttpClient();
  private final Process driver;
  private final String address;
  private final String session;

  private Browser(Process driver, String address, String session) {
    this.driver = driver;
    this.address = address;
    this.session = session;
  }

  /** Starts Chromium with a fresh profile and {@code folder} as its home. */
  static Browser start(Path folder) throws Exception {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--headless=new",
                "--disable-gpu",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--window-size=1280,900",
                "--user-data-dir=" + folder.resolve("profile")));
    if ("root".equals(System.getProperty("user.name"))) {
      options.add("--no-sandbox"); // Chromium's sandbox needs an ordinary user.
    }
    // Without this, the browser asks its user which client certificate to present.
    Map<String, Object> preferences =
        Map.of(
            "profile.content_settings.exceptions.auto_select_certificate",
            Map.of("*,*", Map.of("setting", Map.of("filters", List.of(Map.of())))));
    Map<String, Object> wanted =
        Map.of(
            "goog:chromeOptions",
            Map.of(
                "binary", program("chromium").toString(), "args", options, "prefs", preferences));
    return start(program("chromedriver"), wanted, folder);
  }

  /** Starts Firefox, in which the methods that use Chromium's developer tools do not work. */
  static Browser startFirefox(Path folder) throws Exception {
    Path firefox = program("firefox-esr");
    var options = Map.of("binary", firefox.toRealPath().toString(), "args", List.of("-headless"));
    return start(program("geckodriver"), Map.of("moz:firefoxOptions", options), folder);
  }

  private static Browser start(Path program, Map<String, Object> wanted, Path folder)
      throws Exception {
    int port = FreePorts.next();
    var builder = new ProcessBuilder(program.toString(), "--port=" + port);
    builder.environment().put("HOME", folder.toString());
    Process driver =
        builder
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("driver.log").toFile())
            .start();
    String address = "http://127.0.0.1:" + port;
    Browser starting = new Browser(driver, address, "");
    Eventually.holds(program.toString(), PATIENCE, starting::answers);
    JsonElement session =
        starting.call("POST", "/session", Map.of("capabilities", Map.of("alwaysMatch", wanted)));
    return new Browser(
        driver, address, "/session/" + session.getAsJsonObject().get("sessionId").getAsString());
  }

  private static Path program(String name) {
    return List.of(System.getenv("PATH").split(File.pathSeparator, -1)).stream()
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("needs " + name));
  }

  private boolean answers() throws InterruptedException {
    try {
      return call("GET", "/status", null).getAsJsonObject().get("ready").getAsBoolean();
    } catch (IOException e) {
      return false;
    }
  }

  void open(String url) throws Exception {
    call("POST", session + "/url", Map.of("url", url));
  }

  /** Opens a page in a new tab, which the other methods then use. */
  void openTab(String url) throws Exception {
    JsonElement tab = call("POST", session + "/window/new", Map.of("type", "tab"));
    call("POST", session + "/window", Map.of("handle", tab.getAsJsonObject().get("handle")));
    open(url);
  }

  /** Closes the current tab, and continues in another. */
  void closeTab() throws Exception {
    JsonElement other = call("DELETE", session + "/window", null).getAsJsonArray().get(0);
    call("POST", session + "/window", Map.of("handle", other));
  }

  /** Selects the text of an element, as a user does to copy it. */
  void select(String selector) throws Exception {
    var _ = run("getSelection().selectAllChildren(document.querySelector('" + selector + "'))");
  }

  /** Waits for the element whose text is {@code text}, and clicks it. */
  void click(String kind, String text) throws Exception {
    clickAt("//%s[normalize-space()='%s']".formatted(kind, text));
  }

  /** Clicks the element at an XPath, or its replacement if the page refreshes just then. */
  void clickAt(String path) throws Exception {
    Eventually.holds(
        "a click on " + path,
        PATIENCE,
        () -> {
          try {
            call("POST", find(path) + "/click", Map.of());
            return true;
          } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("stale element reference")) {
              return false;
            }
            throw e;
          }
        });
  }

  /** Double-clicks a button. The page shows {@code between} before the second click. */
  void doubleClick(String text, String between) throws Exception {
    String button = find("//button[.='" + text + "']");
    for (int count = 1; count <= 2; count++) {
      JsonObject box = call("GET", button + "/rect", null).getAsJsonObject();
      for (String type : List.of("mousePressed", "mouseReleased")) {
        devTools(
            "Input.dispatchMouseEvent",
            Map.of(
                "type",
                type,
                "button",
                "left",
                "clickCount",
                count,
                "x",
                box.get("x").getAsDouble() + 5,
                "y",
                box.get("y").getAsDouble() + 5));
      }
      awaitText(between);
    }
  }

  void reload() throws Exception {
    call("POST", session + "/refresh", Map.of());
  }

  /** Logs in on the login page, with the password of {@link HttpServer#addUser}. */
  void logIn(String user) throws Exception {
    type("name", user);
    type("password", HttpServer.PASSWORD + ENTER);
  }

  /** Replaces the content of the named input or text area. */
  void type(String name, String text) throws Exception {
    typeAt("//*[@name='" + name + "']", text);
  }

  void typeAt(String path, String text) throws Exception {
    String field = find(path);
    call("POST", field + "/clear", Map.of());
    call("POST", field + "/value", Map.of("text", text));
  }

  /** Presses the keys in order. Each key goes to the element that has the focus at that moment. */
  void press(String... keys) throws Exception {
    for (String key : keys) {
      JsonObject focused = call("GET", session + "/element/active", null).getAsJsonObject();
      String element = session + "/element/" + focused.get(ELEMENT).getAsString();
      call("POST", element + "/value", Map.of("text", key));
    }
  }

  private String find(String path) throws Exception {
    return Eventually.find(
        path,
        PATIENCE,
        () -> {
          JsonElement found =
              call("POST", session + "/elements", Map.of("using", "xpath", "value", path));
          return found.getAsJsonArray().isEmpty()
              ? Optional.empty()
              : Optional.of(
                  session
                      + "/element/"
                      + found.getAsJsonArray().get(0).getAsJsonObject().get(ELEMENT).getAsString());
        });
  }

  /** Waits until the page shows {@code text}. */
  void awaitText(String text) throws Exception {
    Eventually.holds("the page shows " + text, PATIENCE, () -> text().contains(text));
  }

  /** Returns the visible text of the page. */
  String text() throws Exception {
    return run("return document.body?.innerText ?? ''").getAsString();
  }

  /** Returns the whole document, with what is hidden. */
  String source() throws Exception {
    return run("return document.body.innerHTML").getAsString();
  }

  String valueOf(String selector) throws Exception {
    return run("return document.querySelector('" + selector + "').value").getAsString();
  }

  /** Waits until the first element that matches {@code selector} contains {@code text}. */
  void awaitIn(String selector, String text) throws Exception {
    String content = "return document.querySelector('" + selector + "')?.textContent ?? ''";
    Eventually.holds(
        selector + " shows " + text, PATIENCE, () -> run(content).getAsString().contains(text));
  }

  /** Runs a script in the page. */
  JsonElement run(String script) throws Exception {
    return call("POST", session + "/execute/sync", Map.of("script", script, "args", List.of()));
  }

  /** Runs an asynchronous script, and returns its result. */
  JsonElement runWaiting(String script) throws Exception {
    String settled =
        "const done = arguments[arguments.length - 1];"
            + "(async () => {%s})().then(done, (error) => done(String(error)));".formatted(script);
    return call("POST", session + "/execute/async", Map.of("script", settled, "args", List.of()));
  }

  /**
   * Returns the CPU time that the page's main thread has used. Unlike elapsed time, CPU time does
   * not depend on the machine's load.
   */
  double busyMillis() throws Exception {
    devTools("Performance.enable", Map.of("timeDomain", "threadTicks"));
    for (JsonElement metric :
        devTools("Performance.getMetrics", Map.of()).getAsJsonArray("metrics")) {
      if (metric.getAsJsonObject().get("name").getAsString().equals("TaskDuration")) {
        return metric.getAsJsonObject().get("value").getAsDouble() * 1000;
      }
    }
    throw new IllegalStateException("Chromium has no metric TaskDuration");
  }

  private JsonObject devTools(String command, Map<String, Object> parameters) throws Exception {
    Map<String, Object> body = Map.of("cmd", command, "params", parameters);
    return call("POST", session + "/goog/cdp/execute", body).getAsJsonObject();
  }

  /** Sets the size of the viewport, which may be narrower than a window can be. */
  void emulateScreen(int width, int height) throws Exception {
    devTools(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  void downloadTo(Path directory) throws Exception {
    devTools(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", directory.toString()));
  }

  private JsonElement call(String method, String path, @Nullable Object body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(address + path))
            .timeout(PATIENCE)
            .method(
                method,
                body == null
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofString(JSON.toJson(body)));
    var response = client.send(request.build(), BodyHandlers.ofString());
    JsonObject answer = JsonParser.parseString(response.body()).getAsJsonObject();
    if (response.statusCode() != 200) {
      throw new IOException(path + ": " + answer);
    }
    return answer.get("value");
  }

  @Override
  public void close() throws IOException {
    try {
      call("DELETE", session, null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      driver.destroy();
      client.shutdownNow();
    }
  }
}
