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

/** Returns the fields that are not empty. @param {HTMLFormElement} form */
export const filled = (form) =>
  Object.fromEntries(
    [...new FormData(form)].map(([name, value]) => [name, String(value).trim()]).filter(([, value]) => value),
  );
