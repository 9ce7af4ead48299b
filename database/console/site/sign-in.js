import { useState } from 'preact/hooks';
import { signIn } from './api/client.js';
import { dialog } from './ui/dialog.js';
import { restart } from './ui/edits.js';
import { useAction } from './ui/hooks.js';
import { html } from './ui/html.js';
import { failure, field, input, manualLink, notice, onSubmit } from './ui/parts.js';

/** @param {import('./api/signature.js').AccessKey} key */
const enter = (key) => restart(() => signIn(key));

/** @param {{refusal: unknown}} props why the key of this tab does not work */
export function SignIn({ refusal }) {
  const [id, setId] = useState('');
  const [secret, setSecret] = useState('');
  const [token, setToken] = useState('');
  const action = useAction();
  const readOnly = action.busy;
  const submit = () => action.run(() => enter({ id: id.trim(), secret, token: token.trim() }));
  return html`<main class="sign-in">
    <form class="card" onSubmit=${onSubmit(submit)}>
      <h1 class="brand"><img src="/console/icon.svg" alt="" />Stator</h1>
      <p class="muted">Sign in with an access key. The secret stays in this tab: only signatures are sent.</p>
      ${field('Access key ID', input(id, setId, { readOnly, required: true, autofocus: true, autocomplete: 'username' }))}
      ${field('Secret access key', input(secret, setSecret, { readOnly, required: true, type: 'password', autocomplete: 'current-password' }))}
      ${field('Session token, of a temporary key only', input(token, setToken, { readOnly, type: 'password' }))}
      ${!isSecureContext && notice('This connection is not encrypted. Whoever can change its traffic can take the key.', 'warn')}
      ${failure(action.error ?? refusal)}
      <button class="primary" aria-busy=${action.busy}>Sign in</button>
      ${manualLink('operate/security')}
    </form>
  </main>`;
}

/**
 * Without configured keys, a key of twelve digits is the account of that number.
 * @param {{onClose: () => void}} props
 */
export function SwitchAccount({ onClose }) {
  const [account, setAccount] = useState('123456789012');
  return dialog({
    title: 'Switch account',
    content: html`<p class="muted">This server accepts every key. A key of twelve digits has tables of its own.</p>
      ${field('Account', input(account, setAccount, { required: true, pattern: '[0-9]{12}', title: 'Twelve digits' }))}`,
    verb: 'Switch',
    act: () => enter({ id: account, secret: 'any', token: '' }),
    onClose,
  });
}
