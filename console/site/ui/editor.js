import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useLoad } from './hooks.js';
import { html, loadLibrary } from './html.js';
import { failure } from './parts.js';

/**
 * @typedef {object} EditorProps
 * @property {string} label
 * @property {'json' | 'partiql'} language
 * @property {string} text
 * @property {(text: string) => void} onChange
 */

/** @param {string} language */
async function loadAce(language) {
  await Promise.all([loadLibrary('ace-builds/ace.css'), loadLibrary('ace-builds/ace.js')]);
  window.ace.config.set('useStrictCSP', true);
  await loadLibrary(`ace-builds/mode-${language}.js`);
  return window.ace;
}

/** @param {EditorProps} props */
function Editor({ label, language, text, onChange }) {
  const element = useRef(/** @type {HTMLDivElement | null} */ (null));
  const instance = useRef(/** @type {import('ace-builds').Editor | null} */ (null));
  const latest = useRef(onChange);
  latest.current = onChange;
  const { value: ace, error } = useLoad(() => loadAce(language), [language]);
  useLayoutEffect(() => {
    if (!ace || !element.current) {
      return undefined;
    }
    const created = ace.edit(element.current, {
      value: text,
      useWorker: false,
      mode: `ace/mode/${language}`,
      tabSize: 2,
      wrap: true,
      fontSize: 13,
      showPrintMargin: false,
      showFoldWidgets: false,
      highlightActiveLine: false,
      behavioursEnabled: false,
      enableMobileMenu: false,
      textInputAriaLabel: label,
    });
    // Ace applies textInputAriaLabel only once the cursor has moved.
    created.textInput.getElement().setAttribute('aria-label', label);
    created.renderer.setScrollMargin(8, 8, 0, 0);
    // Tab leaves the editor, as it leaves any field. The others would open parts of Ace that are not shipped.
    const unwanted = ['indent', 'outdent', 'find', 'replace', 'showSettingsMenu', 'openCommandPalette', 'gotoline'];
    [...unwanted, 'goToNextError', 'goToPreviousError'].forEach((name) => created.commands.removeCommand(name));
    const submit = () => element.current?.closest('form')?.requestSubmit();
    created.commands.addCommand({ name: 'submit', bindKey: { win: 'Ctrl-Enter', mac: 'Cmd-Enter' }, exec: submit });
    created.on('change', () => latest.current(created.getValue()));
    created.focus();
    instance.current = created;
    return () => created.destroy();
  }, [ace]);
  useLayoutEffect(() => {
    if (instance.current && instance.current.getValue() !== text) {
      instance.current.setValue(text, -1);
    }
  }, [text]);
  return html`${failure(error)}<div class="editor ${language}"><div ref=${element}></div></div>`;
}

/**
 * An editor within a form. Ctrl-Enter submits the form.
 * @param {EditorProps} props
 */
export const editor = (props) => h(Editor, props);
