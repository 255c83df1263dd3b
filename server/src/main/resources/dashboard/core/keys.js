// Keyboard: two strokes to a screen, one to search or to get help. Never while a person types.
import { go } from './router.js';
import { navigation } from '../screens.js';

export const keys = new EventTarget();

export const shortcuts = () => [
  ...navigation().map(({ key, name, help = name }) => [`g ${key}`, help]),
  ['/', 'search jobs'], ['j k', 'next and previous row'],
  ['x', 'select the row'], ['Enter', 'open the row'], ['t', 'dark or light'], ['?', 'this help'], ['Esc', 'close'],
];

let waitsUntil = 0;

addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || typing(event.target)) return;
  const screen = navigation().find(({ key }) => key === event.key);
  if (Date.now() < waitsUntil && screen) {
    waitsUntil = 0;
    event.preventDefault();
    go(screen.name);
    return;
  }
  waitsUntil = event.key === 'g' ? Date.now() + 1_200 : 0;
  if (event.key === 't') globalThis.stokerTheme.toggle();
  const name = { '/': 'search', '?': 'help', j: 'next', k: 'previous', x: 'select' }[event.key]
    ?? (event.key === 'Enter' && event.target === document.body ? 'open' : undefined);
  if (!name || document.querySelector('dialog[open]')) return;
  event.preventDefault();
  keys.dispatchEvent(new Event(name));
});

function typing(target) {
  return target instanceof HTMLElement
    && (target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName));
}
