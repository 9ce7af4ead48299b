import { h } from 'preact';
import { useState } from 'preact/hooks';
import { keyId, region, requiresKey } from '../api/client.js';
import { dialog } from '../ui/dialog.js';
import { hint } from '../ui/form.js';
import { html } from '../ui/html.js';
import { button, choice, failure, notice } from '../ui/parts.js';
import { hasBinary, LANGUAGES } from './code.js';

/** @typedef {keyof typeof LANGUAGES} Language */
/** @typedef {{operation: import('./code.js').Operation, request: () => object}} CodeProps */

/** @type {Record<Language, string>} */
const NEEDS = {
  'AWS CLI': 'For a POSIX shell, such as bash or zsh.',
  JavaScript: 'An ES module for Node.js, with the AWS SDK version 3.',
  Python: 'For Python 3, with boto3.',
};

/**
 * Returns whether the browser has taken the text. `navigator.clipboard` is missing on plain HTTP.
 * @param {string} text
 */
function copy(text) {
  const fill = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', fill);
  return isCopied;
}

/** @param {CodeProps & {onClose: () => void}} props */
function CodeDialog({ operation, request, onClose }) {
  const [language, setLanguage] = useState(/** @type {Language} */ ('AWS CLI'));
  const [outcome, setOutcome] = useState('');
  const title = 'Copy as code';
  let members;
  try {
    members = request();
  } catch (error) {
    return dialog({ title, content: failure(error), onClose });
  }
  const target = { endpoint: location.origin, region: region(), keyId: requiresKey() ? undefined : keyId() };
  const code = LANGUAGES[language](operation, members, target);
  const options = /** @type {[Language, string][]} */ (Object.keys(LANGUAGES).map((name) => [name, name]));
  const onCopy = () => setOutcome(copy(code) ? 'Copied.' : 'The browser refused. Select the text, and copy it.');
  return dialog({
    title,
    content: html`<div class="row">${choice('Language', language, (name) => (setLanguage(name), setOutcome('')), options)}</div>
      <pre class="code" tabindex="0">${code}</pre>
      ${hint(`${NEEDS[language]} ${requiresKey() ? 'It takes your access key from the environment or your AWS profile.' : ''}`)}
      ${language === 'AWS CLI' && hasBinary(members) && notice('A binary value needs version 2 of the AWS CLI.', 'warn')}`,
    more: [button('Copy', onCopy, { kind: 'primary' }), html`<span class="muted" role="status">${outcome}</span>`],
    isWide: true,
    onClose,
  });
}

/**
 * The button that shows a request as code.
 * @param {CodeProps} props
 */
export function CopyAsCode(props) {
  const [isOpen, setOpen] = useState(false);
  return [
    button('Copy as code', () => setOpen(true)),
    isOpen && h(CodeDialog, { ...props, onClose: () => setOpen(false) }),
  ];
}
