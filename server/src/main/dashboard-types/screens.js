/**
 * @typedef {object} Screen
 * @property {string} name the route and the file name
 * @property {string} title
 * @property {string} [key] typed after `g`; a screen with a key appears in the navigation
 * @property {string} [help] its label in the keyboard help; the name by default
 * @property {string} [icon] an SVG path on a 16 x 16 grid
 * @property {() => boolean} [offered] whether the navigation shows it; always by default
 * @property {boolean} [daily] whether an ordinary user's navigation shows it without being unfolded
 * @property {string} [parent] for a detail screen, the list that the navigation marks
 * @property {(argument: string) => import('lit').TemplateResult} view
 * @property {(argument: string) => string[]} topics the stream topics that it draws
 * @property {(argument: string, filters: Record<string, string>) => string} cli the equivalent command
 */
export {};
