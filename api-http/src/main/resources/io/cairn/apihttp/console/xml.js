// Formats XML. Only the white space between elements changes; tags, text, references and comments stay as they were written.

const TOKEN = /<!--[^]*?-->|<!\[CDATA\[[^]*?\]\]>|<\?[^]*?\?>|<(?:[^"'>]|"[^"]*"|'[^']*')+>|[^<]+/g;

/** Puts each element on a line; null if the text is not well-formed XML. The browser limits the depth. */
export function layOut(text) {
  // An internal DTD could change the meaning of everything in the document.
  if (!/^\s*</.test(text) || /<!DOCTYPE[^>]*\[/.test(text)
      || new DOMParser().parseFromString(text, 'application/xml').querySelector('parsererror')) {
    return null;
  }
  const root = {items: []};
  const open = [root];
  for (const token of text.match(TOKEN)) {
    const parent = open.at(-1);
    if (token.startsWith('</')) {
      parent.end = token;
      open.pop();
    } else if (/^<[^!?]/.test(token) && !token.endsWith('/>')) {
      const element = {start: token, items: []};
      parent.items.push(element);
      open.push(element);
    } else {
      parent.items.push(token);
    }
  }
  return root.items.flatMap((item) => lines(item, '')).join('\n');
}

function lines(item, indent) {
  if (typeof item === 'string') {
    return isText(item) ? [] : [indent + item];
  }
  const space = /\sxml:space\s*=/.test(item.start);
  if (space || !item.items.some((inner) => !isText(inner)) || item.items.some(hasText)) {
    return [indent + source(item)];
  }
  return [
    indent + item.start,
    ...item.items.flatMap((inner) => lines(inner, indent + '  ')),
    indent + item.end,
  ];
}

function isText(item) {
  return typeof item === 'string' && !item.startsWith('<');
}

function hasText(item) {
  return typeof item === 'string' && (item.startsWith('<![CDATA[') || isText(item) && /[^ \t\r\n]/.test(item));
}

function source(item) {
  return typeof item === 'string' ? item : item.start + item.items.map(source).join('') + item.end;
}
