// Formats numbers, sizes and durations for people.

const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const TIME_UNITS = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];
const NUMBERS = new Intl.NumberFormat('en');

export function number(value) {
  return NUMBERS.format(value);
}

/** A number with its noun, such as "1 key" or "3,600 keys". */
export function counted(count, noun) {
  return `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** A measurement with at most two significant digits below 10, and no fraction above. */
export function rounded(value) {
  return value < 10 ? String(Number(value.toPrecision(2))) : number(Math.round(value));
}

export function size(bytes) {
  let value = Number(bytes ?? 0);
  let unit = 0;
  while (value >= 1024 && unit < SIZE_UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${value >= 100 ? Math.round(value) : Number(value.toFixed(1))} ${SIZE_UNITS[unit]}`;
}

export function percent(fraction) {
  return fraction > 0 && fraction < 0.01 ? '<1%' : `${Math.floor(fraction * 100)}%`;
}

export function latency(seconds) {
  return seconds >= 1 ? `${rounded(seconds)} s` : `${rounded(seconds * 1000)} ms`;
}

/** A duration in its two largest units, such as "4 h 19 min". */
export function duration(seconds) {
  const at = TIME_UNITS.findIndex(([, length]) => seconds >= length);
  if (at < 0) {
    return '0 s';
  }
  const [[unit, length], [smallerUnit, smallerLength] = []] = TIME_UNITS.slice(at);
  const rest = smallerUnit ? Math.floor(seconds % length / smallerLength) : 0;
  return `${number(Math.floor(seconds / length))} ${unit}${rest ? ` ${rest} ${smallerUnit}` : ''}`;
}

/** The local time of an age that a member has reported. A negative age is unknown. */
export function timeOf(ageMillis) {
  return ageMillis < 0 ? 'unknown' : new Date(Date.now() - ageMillis).toLocaleString();
}

/** The seconds of a duration such as "90", "5m" or "1 h 30 min"; null if the text is not a positive duration. */
export function parseDuration(text) {
  const compact = text.replace(/(?<!\d) +| +(?![ \d])/g, '').toLowerCase();
  const parts = [...compact.matchAll(/(\d+)(d|h|min|m|s|$)/gy)];
  const seconds = parts.reduce((sum, [, count, unit]) => sum + count * TIME_UNITS.find(([name]) => name.startsWith(unit || 's'))[1], 0);
  return parts.map(([part]) => part).join('') === compact && seconds > 0 && Number.isSafeInteger(seconds) ? seconds : null;
}

/** The ID of a member, cluster or lease as etcdctl prints it. */
export function hexId(id) {
  return BigInt(id).toString(16);
}
