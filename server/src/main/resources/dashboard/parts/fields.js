import { html } from 'lit';

/** @param {string} name @param {string} label */
export const textField = (name, label, value = '', placeholder = '') => html`<label class="field"><span>${label}</span>
  <input name=${name} maxlength="4096" autocomplete="off" spellcheck="false" value=${value} placeholder=${placeholder}></label>`;

/**
 * @param {string} name
 * @param {string} label
 * @param {string[]} choices
 * @param {string} unset the label of the empty choice
 */
export const choiceField = (
  name,
  label,
  choices,
  value = '',
  unset = '',
) => html`<label class="field"><span>${label}</span><select name=${name}>
  ${choices.map((one) => html`<option value=${one} .selected=${one === value}>${one || unset}</option>`)}</select></label>`;

/** @type {Record<string, string>} The server would read a bare number as seconds or MiB. */
const WITH_UNIT = { limit: '2h', time: '2h', duration: '2h', memory: '16GiB' };

/**
 * Runs a form's action, and shows each error at its field, or else below the form.
 * @param {Event} event
 * @param {(values: Record<string, string>) => Promise<unknown>} action
 * @param {Record<string, string>} fields by the code of a problem that names none
 * @returns {Promise<boolean>} whether it went well
 */
export async function send(event, action, fields = {}) {
  event.preventDefault();
  const form = /** @type {HTMLFormElement} */ (event.target);
  const values = Object.fromEntries(
    [...new FormData(form)].map(([name, value]) => [name, String(value).trim()]).filter(([, value]) => value),
  );
  for (const old of form.querySelectorAll('.field-error')) old.remove();
  let errors = Object.keys(WITH_UNIT)
    .filter((name) => Number(values[name]))
    .map((name) => ({ pointer: name, message: `expected a unit, as in ${WITH_UNIT[name]}, found ${values[name]}` }));
  if (!errors.length)
    await action(values).catch((problem) => {
      errors = problem.errors?.length
        ? problem.errors
        : [{ pointer: fields[problem.code] ?? '', message: problem.message }];
    });
  for (const { pointer, message } of errors.toReversed()) {
    const field = /** @type {HTMLElement | undefined} */ (
      pointer
        .split('/')
        .map((name) => form.elements.namedItem(name))
        .find(Boolean)
    );
    const note = Object.assign(document.createElement('small'), {
      className: 'field-error',
      role: 'alert',
      textContent: field || !pointer ? message : `${pointer.slice(1)}: ${message}`,
    });
    (field?.parentElement ?? form).append(note);
    field?.focus();
  }
  return !errors.length;
}
