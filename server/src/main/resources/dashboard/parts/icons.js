// Line icons, drawn for this dashboard on a 16 x 16 grid.
import { html, svg } from '../core/part.js';
import { SCREENS } from '../screens.js';

const PATHS = {
  ...Object.fromEntries(SCREENS.map((screen) => [screen.name, screen.icon])),
  hold: 'M5.5 3.5v9M10.5 3.5v9',
  release: 'M5 3.5l7 4.5-7 4.5z',
  requeue: 'M3 8a5 5 0 105-5H4.5M6.5 1L4.5 3l2 2',
  cancel: 'M4 4l8 8M12 4l-8 8',
  sun: 'M8 5a3 3 0 100 6 3 3 0 000-6zM8 1v1.5M8 13.5V15M1 8h1.5M13.5 8H15M3 3l1 1M12 12l1 1M13 3l-1 1M4 12l-1 1',
  moon: 'M13 9.5A5.5 5.5 0 016.5 3a5.5 5.5 0 106.5 6.5z',
  help: 'M8 14.5a6.5 6.5 0 100-13 6.5 6.5 0 000 13zM6.2 6.2a1.9 1.9 0 113 1.6c-.8.5-1.2.9-1.2 1.7M8 11.5h.01',
};

export const icon = (name) => html`<svg viewBox="0 0 16 16" fill="none" stroke="currentColor" stroke-width="1.5"
  stroke-linecap="round" stroke-linejoin="round" aria-hidden="true">${svg`<path d=${PATHS[name]}/>`}</svg>`;
