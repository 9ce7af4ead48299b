import { useState } from 'preact/hooks';
import { dialog } from '../ui/dialog.js';
import { html } from '../ui/html.js';
import { field, input } from '../ui/parts.js';

/**
 * Asks for the name of a table or an index before something that cannot be undone.
 * @param {{verb: string, name: string, warning: View, act: (left: AbortSignal) => Promise<unknown>, onClose: () => void}} props
 */
export function ConfirmByName({ verb, name, warning, act, onClose }) {
  const [typed, setTyped] = useState('');
  return dialog({
    title: verb,
    content: html`<p>${warning}</p>${field(`To confirm, type ${name}`, input(typed, setTyped))}`,
    verb,
    act,
    isEdited: false,
    isDangerous: true,
    isIncomplete: typed !== name,
    onClose,
  });
}
