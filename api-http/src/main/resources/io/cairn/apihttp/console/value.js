// The formats in which a value can be shown.

import {el} from './page.js';
import {asText, hex} from './bytes.js';
import {asYaml, layOut as layOutJson, parse} from './json.js';
import {kubernetes} from './kubernetes.js';
import {layOut as layOutXml} from './xml.js';

const TEXT_AT_ONCE = 20000;
const LINES_COMPARED_MAX = 2000;

/** Larger values are shown unformatted, because formatting would stall the page. */
const FORMATTED_MAX = 500000;
const HEX_MAX = 65536;

/**
 * The forms of a value, the most suitable one first. Each has a `name` and a `text`, and may have a `language` for highlighting.
 */
export function forms(value) {
  const text = asText(value);
  const formatted = value.length > FORMATTED_MAX ? [] : text === null ? binary(value) : inLanguage(text.replace(/^\ufeff/, ''));
  return [
    ...formatted,
    ...(text === null ? [] : [{name: 'Text', text}]),
    {name: 'Hex', get text() { return hex(value.subarray(0, HEX_MAX)) + (value.length > HEX_MAX ? '\n…' : ''); }},
  ];
}

function inLanguage(text) {
  const json = parse(text);
  if (json) {
    return [
      {name: 'JSON', text: layOutJson(json), language: 'json'},
      {name: 'YAML', get text() { return asYaml(json); }, language: 'yaml'},
    ];
  }
  const xml = layOutXml(text);
  if (xml !== null) {
    return [{name: 'XML', text: xml, language: 'xml'}];
  }
  // YAML is not reformatted, because its comments and line breaks matter.
  return isYaml(text) ? [{name: 'YAML', text, language: 'yaml'}] : [];
}

/** Whether every line that is not indented is a mapping key or a list item. */
function isYaml(text) {
  const lines = text.split('\n').filter((line) => /^[^\s#]/.test(line));
  return lines.some((line) => line !== '---')
    && lines.every((line) => /^(?:---(?: .*)?|\.\.\.|- .*|-|[\w"'./][^:]*:(?:\s.*)?)$/.test(line));
}

function binary(value) {
  const object = kubernetes(value);
  return object ? [{name: 'Kubernetes', text: object.text, language: 'yaml'}] : [];
}

/** The highlighted tokens of each language. The name of a group is its CSS class. */
const COLOURS = {
  json: /(?<name>"(?:[^"\\\n]|\\.)*"(?=:))|(?<string>"(?:[^"\\\n]|\\.)*")|(?<word>[\w.+-]+)/g,
  yaml: new RegExp([
    // The lines of a block are indented further than the line that begins it.
    /(?<block>(?<=^(?<indent> *)(?=[^ \n])[^\n]*[|>][-+\d]*\n)(?:\k<indent> +[^\n]*\n?|\n)+)/,
    /(?<quiet>(?<=^|\s)#[^\n]*)/,
    /(?<name>(?<=^ *(?:- +)*)(?:"(?:[^"\\\n]|\\.)*"|[^\s#"'-][^:\n]*?)(?=:(?:\s|$)))/,
    /(?<string>(?<=[:-] +)(?:"(?:[^"\\\n]|\\.)*"|'[^'\n]*'))/,
    /(?<word>(?<=[:-] +)(?:-?\d[\d.e+-]*|true|false|null)(?=\s|$))/,
  ].map(({source}) => source).join('|'), 'gm'),
  xml: /(?<quiet><!--[^]*?-->)|(?<name><(?:[^"'<>]|"[^"]*"|'[^']*')+>)/g,
};

/** Shows a form of a value in pieces that the browser lays out quickly. */
export function view({text, language}) {
  const pre = el('pre', {tabindex: 0});
  let shown = 0;
  const more = el('button', {onclick: () => add()}, 'Show more');
  const add = () => {
    const line = text.lastIndexOf('\n', shown + TEXT_AT_ONCE) + 1;
    // A longer line is cut, but not within a surrogate pair.
    const cut = shown + TEXT_AT_ONCE + (/[\udc00-\udfff]/.test(text[shown + TEXT_AT_ONCE]) ? 1 : 0);
    const end = shown + TEXT_AT_ONCE >= text.length ? text.length : line > shown ? line : cut;
    pre.append(...coloured(text.slice(shown, end), language));
    shown = end;
    more.hidden = shown >= text.length;
  };
  add();
  return [pre, more];
}

/** Highlights a piece of text. */
function coloured(text, language) {
  if (!language) {
    return [text];
  }
  const parts = [];
  let at = 0;
  for (const {0: token, index, groups} of text.matchAll(COLOURS[language])) {
    const kind = Object.keys(groups).find((name) => name !== 'indent' && groups[name] !== undefined);
    parts.push(text.slice(at, index), el('span', {class: kind}, token));
    at = index + token.length;
  }
  return [...parts, text.slice(at)];
}

/** Compares two values line by line. */
export function difference(older, newer) {
  if (Math.max(older.length, newer.length) > FORMATTED_MAX) {
    return el('p', {class: 'quiet'}, 'The values are too long to compare here.');
  }
  const readable = (value) => forms(value)[0].text.split('\n');
  const [from, to] = [readable(older), readable(newer)];
  if (from.length > LINES_COMPARED_MAX || to.length > LINES_COMPARED_MAX) {
    return el('p', {class: 'quiet'}, 'The values are too long to compare here.');
  }
  // The lengths of the longest common subsequences of all pairs of suffixes.
  const width = to.length + 1;
  const common = new Uint16Array((from.length + 1) * width);
  for (let i = from.length - 1; i >= 0; i--) {
    for (let j = to.length - 1; j >= 0; j--) {
      common[i * width + j] = from[i] === to[j]
        ? common[(i + 1) * width + j + 1] + 1
        : Math.max(common[(i + 1) * width + j], common[i * width + j + 1]);
    }
  }
  const lines = [];
  let i = 0;
  let j = 0;
  while (i < from.length || j < to.length) {
    if (i < from.length && j < to.length && from[i] === to[j]) {
      lines.push(`  ${from[i++]}\n`);
      j++;
    } else if (i < from.length
        && (j === to.length || common[(i + 1) * width + j] >= common[i * width + j + 1])) {
      lines.push(el('del', {}, from[i++]));
    } else {
      lines.push(el('ins', {}, to[j++]));
    }
  }
  return el('pre', {}, lines);
}

/**
 * Restores the line endings that a text area has normalized. Unchanged lines keep their endings from `before`; other
 * lines get the ending of its first line.
 */
export function withLineEndsOf(before, edited) {
  const lines = (text) => text.match(/[^\r\n]*(?:\r\n|\r|\n)|[^\r\n]+$/g) ?? [];
  const plain = (line) => line?.replace(/\r\n?$/, '\n');
  const [from, to] = [lines(before), lines(edited)];
  const end = from[0]?.match(/[\r\n]+$/)?.[0] ?? '\n';
  let first = 0;
  while (first < to.length && plain(to[first]) === plain(from[first])) {
    first++;
  }
  let last = 0;
  while (last < to.length - first && last < from.length - first && plain(to.at(-1 - last)) === plain(from.at(-1 - last))) {
    last++;
  }
  return [
    ...from.slice(0, first),
    ...to.slice(first, to.length - last).map((line) => plain(line).replace(/\n$/, end)),
    ...from.slice(from.length - last),
  ].join('');
}
