// Keys and values are bytes. The gateway carries them as Base64.

// A byte order mark is part of the text, and an edit must keep it.
const decoder = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});
const encoder = new TextEncoder();

/** The smallest key. As the end of a range, it means that the range is open. */
export const ZERO = Uint8Array.of(0);

export function fromBase64(text = '') {
  const characters = atob(text);
  const bytes = new Uint8Array(characters.length);
  for (let at = 0; at < bytes.length; at++) {
    bytes[at] = characters.charCodeAt(at);
  }
  return bytes;
}

export function toBase64(bytes) {
  let text = '';
  for (let at = 0; at < bytes.length; at += 0x8000) {
    text += String.fromCharCode(...bytes.subarray(at, at + 0x8000));
  }
  return btoa(text);
}

export function concat(...parts) {
  const all = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

export function startsWith(bytes, prefix) {
  return prefix.every((byte, at) => bytes[at] === byte);
}

/** Compares keys in the order of the store. */
export function compare(one, other) {
  const shared = Math.min(one.length, other.length);
  for (let at = 0; at < shared; at++) {
    if (one[at] !== other[at]) {
      return one[at] - other[at];
    }
  }
  return one.length - other.length;
}

/** Decodes UTF-8; null if the bytes are not text. */
export function asText(bytes) {
  try {
    const text = decoder.decode(bytes);
    return /[\u0000-\u0008\u000e-\u001f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** Line breaks, control characters, directional marks, and spaces at the ends. They are invisible, or a single-line input drops them. */
const UNSEEN = /[\u0000-\u001f\u007f-\u009f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]|^\s|\s$/g;

/**
 * Formats bytes as one line that the user can read and type, with `\xNN` for other bytes and invisible characters.
 * The backslash is written as `\\`.
 */
export function show(bytes) {
  const text = asText(bytes);
  if (text !== null) {
    return text.replaceAll('\\', '\\\\').replace(UNSEEN, (sign) => Array.from(encoder.encode(sign), escaped).join(''));
  }
  return Array.from(bytes, (byte) =>
    byte === 0x5c ? '\\\\' : byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : escaped(byte)).join('');
}

function escaped(byte) {
  return '\\x' + byte.toString(16).padStart(2, '0');
}

/** Parses what the user typed; the inverse of `show`. */
export function read(text) {
  const parts = text.split(/(\\x[0-9a-fA-F]{2}|\\\\)/);
  return concat(...parts.map((part) =>
    part === '\\\\' ? Uint8Array.of(0x5c)
      : /^\\x[0-9a-fA-F]{2}$/.test(part) ? Uint8Array.of(parseInt(part.slice(2), 16))
        : encoder.encode(part)));
}

/** Like `show`, for a string such as the name of a user. */
export function showName(name) {
  return show(encoder.encode(name));
}

/** The inverse of `showName`. */
export function readName(text) {
  return new TextDecoder('utf-8', {ignoreBOM: true}).decode(read(text));
}

/** The first key after all keys that begin with `prefix`; `ZERO` if there is none. */
export function endOf(prefix) {
  for (let last = prefix.length - 1; last >= 0; last--) {
    if (prefix[last] < 0xff) {
      const end = prefix.slice(0, last + 1);
      end[last]++;
      return end;
    }
  }
  return ZERO;
}

/** The immediate successor of `key`. */
export function after(key) {
  return concat(key, ZERO);
}

export function hex(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const codes = Array.from(row, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const signs = Array.from(row, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(8, '0')}  ${codes.padEnd(47)}  ${signs}`);
  }
  return lines.join('\n');
}
