// A line chart over time, with both axes.

import {HISTORY_MILLIS, PERIOD_MILLIS} from './monitor.js';
import {el} from './page.js';

/** The time axis grows in these steps, so that a short history is readable too. */
const SPANS_MILLIS = [60000, 2 * 60000, 5 * 60000, HISTORY_MILLIS];

/** The line is interrupted where the tab was hidden or the member did not respond. */
const GAP_MILLIS = 5 * PERIOD_MILLIS;

const CLOCK = new Intl.DateTimeFormat(undefined, {hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23'});

/**
 * @param samples objects with the time `at`, oldest first
 * @param series pairs of a label and the property of a sample that has its value
 * @param format formats a value
 * @param least the minimum upper bound of the value axis
 * @param base 1024 for bytes, so that the axis has round labels
 */
export function chart(title, samples, series, {format, least, base = 1000}) {
  const end = samples.at(-1).at;
  const span = SPANS_MILLIS.find((millis) => millis >= end - samples[0].at) ?? HISTORY_MILLIS;
  const highest = Math.max(...series.flatMap(([, property]) => samples.map((sample) => sample[property] ?? 0)));
  const top = roundUp(Math.max(highest, least), base);
  const x = (time) => 100 - (end - time) / span * 100;
  const y = (value) => 100 - value / top * 100;
  const plot = svg('svg', {
    viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title}: at most ${format(highest)}`,
  });
  plot.append(
    svg('path', {class: 'grid', d: 'M0 0H100M0 50H100M0 100H100'}),
    ...series.map(([, property], at) => svg('path', {class: `series${at}`, d: path(samples, property, x, y)})));
  return el('figure', {class: 'panel chart'},
    el('figcaption', {}, el('strong', {}, title), series.map(([label, property], at) => {
      const value = samples.at(-1)[property] ?? null;
      return el('span', {class: `legend series${at}`}, `${label} ${value === null ? '–' : format(value)}`);
    })),
    el('div', {class: 'values'}, [top, top / 2, 0].map((value) => el('span', {}, value ? format(value) : '0'))),
    plot,
    el('div', {class: 'times'}, [end - span, end - span / 2, end].map((time) => el('span', {}, CLOCK.format(time)))));
}

/** Rounds up to a round number whose half is also a round number. */
function roundUp(value, base) {
  const unit = base ** Math.floor(Math.log(value) / Math.log(base));
  const power = 10 ** Math.floor(Math.log10(value / unit));
  return unit * power * ([1, 2, 4, 6, 8].find((factor) => unit * power * factor >= value) ?? 10);
}

function path(samples, property, x, y) {
  return samples.map((sample, at) => {
    if ((sample[property] ?? null) === null) {
      return '';
    }
    const point = `${x(sample.at).toFixed(2)} ${y(sample[property]).toFixed(2)}`;
    const before = samples[at - 1];
    // A line of length zero shows an isolated value as a dot.
    return (before?.[property] ?? null) !== null && sample.at - before.at < GAP_MILLIS ? `L${point}` : `M${point}h0`;
  }).join('');
}

function svg(name, attributes) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  Object.entries(attributes).forEach(([key, value]) => element.setAttribute(key, value));
  return element;
}
