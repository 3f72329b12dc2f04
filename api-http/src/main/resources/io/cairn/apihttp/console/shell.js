// Commands that the user copies into a shell.
import {user} from './api.js';
import {button, copy, el} from './page.js';

export function quoted(word) {
  return `'${word.replaceAll("'", "'\\''")}'`;
}

/** The options of etcdctl and cairnutl for the member that serves the console, which is known to respond at this origin. */
export function connection() {
  return `--endpoints ${quoted(location.origin)}${user() === null ? '' : ` --user ${quoted(user())}`}`;
}

export function commandBox(commands) {
  const text = commands.join('\n');
  return el('div', {class: 'commands'}, el('pre', {}, text), button('Copy', () => copy(text, 'the commands')));
}
