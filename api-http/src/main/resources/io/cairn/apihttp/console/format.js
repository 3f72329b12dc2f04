// Formats numbers, sizes, revisions and times for people. Each parser accepts all that is printed for its kind.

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

/** A local time such as "2026-12-26 14:05:09.250". */
function local(millis) {
  return new Date(millis - new Date(millis).getTimezoneOffset() * 60000).toISOString().slice(0, -1).replace('T', ' ');
}

export function dateAndTime(millis) {
  return local(millis).slice(0, -4);
}

export function clock(millis) {
  return local(millis).slice(-12, -4);
}

/** The time of an age that a member has reported. A negative age is unknown. */
export function timeOf(ageMillis, {withTenths = false} = {}) {
  return ageMillis < 0 ? 'unknown' : local(Date.now() - ageMillis).slice(0, withTenths ? -2 : -4);
}

/** The milliseconds since 1970 of a time with or without its date, which is today's by default; null if the text is not a time. */
export function parseTime(text) {
  const [, date = local(Date.now()).slice(0, 10), hour, rest] = /^(?:(\d{4}-\d\d-\d\d)[ T]+)?(\d\d?)(:.+)$/.exec(text.trim()) ?? [];
  return hour && Date.parse(`${date}T${hour.padStart(2, '0')}${rest}`) || null;
}

/** A revision as a string of digits, because a number may round it; null if the text is not a revision. */
export function parseRevision(text) {
  const digits = text.trim().replace(/^\d{1,3}(?:,\d{3})+$/, (grouped) => grouped.replaceAll(',', ''));
  return /^\d{1,19}$/.test(digits) && BigInt(digits) < 2n ** 63n ? String(BigInt(digits)) : null;
}

/** A range of revisions, in the form that `cairnutl undo` has too. */
export function span(first, last) {
  return String(first) === String(last) ? String(first) : `${first}-${last}`;
}

/** The `span` of a text such as "7", "7-9" or "7 to 9"; null if it is not one. */
export function parseSpan(text) {
  const ends = text.split(/-|–|to/).map(parseRevision);
  return ends.length > 2 || ends.includes(null) ? null : span(ends[0], ends.at(-1));
}

/** The seconds of a duration such as "90", "5m" or "1 h 30 min"; null if the text is not a positive duration. */
export function parseDuration(text) {
  const compact = text.replace(/(?<!\d) +| +(?![ \d])|(?<=\d),(?=\d{3}\b)/g, '').toLowerCase();
  const parts = [...compact.matchAll(/(\d+)(d|h|min|m|s|$)/gy)];
  const seconds = parts.reduce((sum, [, count, unit]) => sum + count * TIME_UNITS.find(([name]) => name.startsWith(unit || 's'))[1], 0);
  return parts.map(([part]) => part).join('') === compact && seconds > 0 && Number.isSafeInteger(seconds) ? seconds : null;
}

/** The ID of a member, cluster or lease as etcdctl prints it. */
export function hexId(id) {
  return BigInt(id).toString(16);
}
