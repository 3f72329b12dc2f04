// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Confines the metric sources of plugins, so that a faulty one loses only its own metrics (M5). */
@ThreadSafe
@Singleton
public final class PluginMetrics {
  /** Prometheus waits ten seconds for a whole scrape by default. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Bounds the memory of a source that reports in an endless loop. */
  static final int REPORTS_MAX = 100_000;

  private final Duration timeout;

  // The thread that starts the member sets this once, and collecting threads read it.
  private volatile boolean isStarted;

  @Inject
  PluginMetrics() {
    this(TIMEOUT);
  }

  PluginMetrics(Duration timeout) {
    this.timeout = timeout;
  }

  /** Returns a source that collects {@code source} on another thread, with a timeout. */
  public MetricSource confine(MetricSource source) {
    return new Confined(source);
  }

  /** Called when the server has registered all of its own sources. */
  void started() {
    isStarted = true;
  }

  private final class Confined implements MetricSource {
    private final MetricSource source;

    @GuardedBy("this")
    private @Nullable Collection last;

    Confined(MetricSource source) {
      this.source = source;
    }

    @Override
    public void collect(MetricSink sink) {
      current().replay(sink);
    }

    /** A source that is still busy is not called again, so it occupies one thread at most. */
    private synchronized Collection current() {
      if (last == null || last.task.isDone()) {
        last = new Collection(source);
        Thread.ofPlatform().name("cairn-plugin-metrics").daemon().start(last.task);
      }
      return last;
    }
  }

  /** One call of a source, and what it has reported. Only its thread writes, until it is done. */
  private final class Collection implements MetricSink {
    private final long deadlineNanos = System.nanoTime() + timeout.toNanos();
    private final List<Consumer<MetricSink>> metrics = new ArrayList<>();
    private final FutureTask<?> task;
    private int reports;

    Collection(MetricSource source) {
      this.task = new FutureTask<>(() -> source.collect(this), null);
    }

    /** A late source is not interrupted, because that would close the files that it is reading. */
    void replay(MetricSink sink) {
      Throwable failure = null;
      try {
        task.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException e) {
        failure = e.getCause();
      } catch (TimeoutException e) {
        throw new IllegalStateException(
            "the plugin's method 'collect' has not returned within "
                + timeout.toMillis()
                + " ms; report this to the plugin's author",
            e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      metrics.forEach(metric -> metric.accept(sink));
      if (failure != null) {
        throw failure instanceof RuntimeException own
            ? own
            : new IllegalStateException(failure.toString(), failure);
      }
    }

    @Override
    public Values counter(String name, String help) {
      return values(declare(name, sink -> sink.counter(name, help)));
    }

    @Override
    public Values gauge(String name, String help) {
      return values(declare(name, sink -> sink.gauge(name, help)));
    }

    @Override
    public Distributions histogram(String name, String help) {
      List<Consumer<Distributions>> series = declare(name, sink -> sink.histogram(name, help));
      return (histogram, labels) -> {
        String[] copy = labels.clone();
        add(series, target -> target.add(histogram, copy));
      };
    }

    @Override
    public void summary(String name, String help, double sum, long count) {
      addMetric(name, sink -> sink.summary(name, help, sum, count));
    }

    private Values values(List<Consumer<Values>> series) {
      return (value, labels) -> {
        String[] copy = labels.clone();
        add(series, target -> target.add(value, copy));
      };
    }

    private <T> List<Consumer<T>> declare(String name, Function<MetricSink, T> declaration) {
      List<Consumer<T>> series = new ArrayList<>();
      addMetric(
          name,
          sink -> {
            T target = declaration.apply(sink);
            series.forEach(each -> each.accept(target));
          });
      return series;
    }

    /** The server registers these names during its start, and its own metrics take precedence. */
    private void addMetric(String name, Consumer<MetricSink> metric) {
      if (isStarted || !(name.startsWith("etcd_") || name.startsWith("cairn_"))) {
        add(metrics, metric);
      }
    }

    private <T> void add(List<T> list, T report) {
      if (++reports > REPORTS_MAX) {
        throw new IllegalStateException(
            "the plugin reports more than " + REPORTS_MAX + " metrics and values");
      }
      list.add(report);
    }
  }
}
