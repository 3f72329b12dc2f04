// SPDX-License-Identifier: Apache-2.0
package io.cairn.compiler;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/**
 * Runs javac once for each connection to a Unix socket. A request is the arguments, separated by
 * NUL. The response is the digit of javac's exit code, followed by its output.
 *
 * <p>The server closes its standard output when it listens, and exits at the end of its standard
 * input. It therefore cannot outlive the process that has started it.
 */
final class CompilerServer {
  private CompilerServer() {}

  public static void main(String[] arguments) throws IOException {
    Path socket = Path.of(arguments[0]);
    socket.toFile().getParentFile().deleteOnExit();
    socket.toFile().deleteOnExit();
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    // A client must not wait for a thread that has died.
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    new Thread(() -> serve(server)).start();
    System.out.close();
    System.setOut(System.err);
    System.in.readAllBytes();
    System.exit(0);
  }

  private static void serve(ServerSocketChannel server) {
    try (SocketChannel client = server.accept()) {
      new Thread(() -> serve(server)).start();
      String request = new String(Channels.newInputStream(client).readAllBytes(), UTF_8);
      StringWriter output = new StringWriter();
      PrintWriter printer = new PrintWriter(output);
      ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
      int exitCode = javac.run(printer, printer, request.split("\0", -1));
      Channels.newOutputStream(client).write((exitCode + output.toString()).getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
