import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { count } from './format.js';
import { useLoad } from './hooks.js';
import { html, loadLibrary } from './html.js';
import { failure } from './parts.js';

/**
 * @typedef {object} EditorProps
 * @property {string} label
 * @property {'json' | 'partiql'} language
 * @property {string} text
 * @property {(text: string) => void} [onChange] without it the text can only be read
 */

/** Ace draws all of a wrapped line, also what is out of view. So a longer line is folded. */
const LINE_CHARACTERS_MAX = 2_000;
const FOLDED_LINE_CHARACTERS = 200;
/** Wrapping and finding a bracket's partner both read every line. A longer text does without them. */
const READ_LINES_MAX = 5_000;
/** Ace's marks for the first and the second column of something that no line break may divide. */
const UNDIVIDED = [3, 4];

/** @param {string} language */
export async function loadAce(language) {
  await Promise.all([loadLibrary('ace-builds/ace.css'), loadLibrary('ace-builds/ace.js')]);
  window.ace.config.set('useStrictCSP', true);
  await loadLibrary(`ace-builds/mode-${language}.js`);
  return window.ace;
}

/**
 * Ace wraps between the two halves of a character such as an emoji, and has no setting against that.
 * @param {import('ace-builds').EditSession} session
 */
function keepCharactersWhole(session) {
  const inner = /** @type {{$getDisplayTokens: (text: string, column?: number) => number[]}} */ (
    /** @type {unknown} */ (session)
  );
  const measure = inner.$getDisplayTokens.bind(session);
  inner.$getDisplayTokens = (text, column) =>
    /[\ud800-\udbff]/.test(text)
      ? text.split(/([\u{10000}-\u{10ffff}])/u).flatMap((part, i) => (i % 2 ? UNDIVIDED : measure(part)))
      : measure(text, column);
}

/**
 * A fold only hides text: it is still copied and saved. A click unfolds it.
 * @param {import('ace-builds').EditSession} session
 * @param {number} firstRow
 * @param {number} lastRow
 */
function foldLongLines(session, firstRow, lastRow) {
  for (let row = firstRow; row <= lastRow; row++) {
    const line = session.getLine(row);
    if (line.length > LINE_CHARACTERS_MAX && !session.getFoldLine(row)) {
      const from = line.slice(0, FOLDED_LINE_CHARACTERS).replace(/\p{Cs}$/u, '').length;
      const to = line.length - (/["'][ ,}\]]*$/.exec(line.slice(-8))?.[0].length ?? 0);
      session.addFold(`… show ${count(to - from)} more characters`, new window.ace.Range(row, from, row, to));
    }
  }
}

/** @param {import('ace-builds').EditSession} session */
function prepareForLongText(session) {
  const isShort = () => session.getLength() <= READ_LINES_MAX;
  const partners = session.getMatchingBracketRanges.bind(session);
  session.getMatchingBracketRanges = (...place) => (isShort() ? partners(...place) : null);
  const arrange = (/** @type {number} */ firstRow, /** @type {number} */ lastRow) => {
    foldLongLines(session, firstRow, lastRow);
    session.setUseWrapMode(isShort());
  };
  keepCharactersWhole(session);
  arrange(0, session.getLength() - 1);
  session.on('change', ({ action, start, end, lines }) => {
    if (action === 'insert' && (lines.length > 2 || lines.some((line) => line.length > LINE_CHARACTERS_MAX))) {
      queueMicrotask(() => arrange(start.row, end.row));
    }
  });
}

/** @param {EditorProps} props */
function Editor({ label, language, text, onChange }) {
  const element = useRef(/** @type {HTMLDivElement | null} */ (null));
  const instance = useRef(/** @type {import('ace-builds').Editor | null} */ (null));
  const held = useRef(text);
  const isReplacing = useRef(false);
  const latest = useRef(onChange);
  latest.current = onChange;
  const { value: ace, error } = useLoad(() => loadAce(language), [language]);
  useLayoutEffect(() => {
    if (!ace || !element.current) {
      return undefined;
    }
    const created = ace.edit(element.current, {
      foldStyle: 'manual',
      value: text,
      readOnly: !onChange,
      useWorker: false,
      mode: `ace/mode/${language}`,
      tabSize: 2,

      fontSize: 13,
      showPrintMargin: false,
      showFoldWidgets: false,
      highlightActiveLine: false,
      behavioursEnabled: false,
      enableMobileMenu: false,
      textInputAriaLabel: label,
    });
    prepareForLongText(created.session);
    // Ace applies textInputAriaLabel only once the cursor has moved.
    created.textInput.getElement().setAttribute('aria-label', label);
    created.renderer.setScrollMargin(8, 8, 0, 0);
    // Tab leaves the editor, as it leaves any field. The others would open parts of Ace that are not shipped.
    const unwanted = ['indent', 'outdent', 'find', 'replace', 'showSettingsMenu', 'openCommandPalette', 'gotoline'];
    [...unwanted, 'goToNextError', 'goToPreviousError'].forEach((name) => created.commands.removeCommand(name));
    const submit = () => element.current?.closest('form')?.requestSubmit();
    created.commands.addCommand({ name: 'submit', bindKey: { win: 'Ctrl-Enter', mac: 'Cmd-Enter' }, exec: submit });
    created.on('change', () => isReplacing.current || latest.current?.((held.current = created.getValue())));
    held.current = text;
    created.focus();
    instance.current = created;
    return () => created.destroy();
  }, [ace]);
  useLayoutEffect(() => {
    if (instance.current && held.current !== text) {
      isReplacing.current = true;
      instance.current.setValue((held.current = text), -1);
      isReplacing.current = false;
    }
  }, [text]);
  return html`${failure(error)}<div class="editor ${language}"><div ref=${element}></div></div>`;
}

/**
 * An editor within a form. Ctrl-Enter submits the form.
 * @param {EditorProps} props
 */
export const editor = (props) => h(Editor, props);
