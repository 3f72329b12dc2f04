// Formats JSON. Unlike `JSON.stringify`, this module keeps numbers, escapes and duplicate names as
// they were written.

/** JSON that is nested deeper is shown unformatted. */
const DEPTH_MAX = 200;

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]|[^\s[\]{},:"]+/g;

/** Parses an object or array, and keeps the source text of names and scalars; null if the text is anything else. */
export function parse(text) {
  try {
    const value = JSON.parse(text);
    if (typeof value !== 'object' || value === null) {
      return null;
    }
  } catch {
    return null;
  }
  const tokens = text.match(TOKEN);
  let at = 0;
  let depth = 0;
  let deepest = 0;
  const list = (end, element) => {
    const found = [];
    deepest = Math.max(deepest, ++depth);
    while (tokens[at] !== end && deepest < DEPTH_MAX) {
      found.push(element());
      at += tokens[at] === ',' ? 1 : 0;
    }
    at++;
    depth--;
    return found;
  };
  const member = () => {
    const name = tokens[at];
    at += 2;
    return [name, node()];
  };
  const node = () => {
    const token = tokens[at++];
    return token === '{' ? {members: list('}', member)} : token === '[' ? {items: list(']', node)} : token;
  };
  const root = node();
  return deepest < DEPTH_MAX ? root : null;
}

/** Formats parsed JSON with one value on each line. */
export function layOut(node, indent = '') {
  if (typeof node === 'string') {
    return node;
  }
  const inner = indent + '  ';
  const parts = node.members
    ? node.members.map(([name, value]) => `${name}: ${layOut(value, inner)}`)
    : node.items.map((item) => layOut(item, inner));
  const [open, close] = node.members ? '{}' : '[]';
  return parts.length ? `${open}\n${inner}${parts.join(`,\n${inner}`)}\n${indent}${close}` : open + close;
}

/** Formats parsed JSON as YAML that has the same meaning in YAML 1.1 and 1.2. */
export function asYaml(node) {
  return behind(node, '').trimStart();
}

/** Formats the value after a name or a dash. The lines of an object or array begin with `indent`. */
function behind(node, indent) {
  if (typeof node === 'string') {
    return ' ' + (node.startsWith('"') ? block(JSON.parse(node), indent) ?? string(JSON.parse(node)) : node);
  }
  const inner = indent + '  ';
  const parts = node.members
    ? node.members.map(([name, value]) => `${key(JSON.parse(name), indent)}:${behind(value, inner)}`)
    : node.items.map((item) => '-' + behind(item, inner).replace(/^\n */, ' '));
  return parts.length ? parts.map((part) => `\n${indent}${part}`).join('') : node.members ? ' {}' : ' []';
}

/** These strings need no quotation marks. */
const PLAIN = /^[A-Za-z_/](?:[\w ./@+-]|:(?=\S))*$/;
const MEANS_MORE = /^(?:true|false|null|yes|no|on|off|y|n)$| $/i;

function string(text) {
  return PLAIN.test(text) && !MEANS_MORE.test(text)
    ? text
    : JSON.stringify(text).replace(/[\u007f-\u009f\u2028\u2029\ufeff]/g, (sign) =>
      '\\u' + sign.charCodeAt(0).toString(16).padStart(4, '0'));
}

/** Formats a string as a block scalar; null if some of its white space would be lost. */
function block(text, indent) {
  if (!text.includes('\n') || /^\s|[ \t](?:\n|$)|\n\n$|[^\n\t\x20-\x7e\xa0-\ud7ff]|[\u2028\u2029]/.test(text)) {
    return null;
  }
  const end = text.endsWith('\n');
  const lines = (end ? text.slice(0, -1) : text).split('\n');
  return (end ? '|' : '|-') + lines.map((line) => '\n' + (line && indent + line)).join('');
}

/** An implicit key of YAML must fit on one line of at most 1024 characters. */
function key(text, indent) {
  const name = string(text);
  return name.length > 1000 ? `? ${name}\n${indent}` : name;
}
