// The frame around the pages.
import { h, render } from 'preact';
import { useErrorBoundary, useLayoutEffect, useRef, useState } from 'preact/hooks';
import {
  chooseRegion,
  connect,
  isEmbedded,
  isOperator,
  keyId,
  OPERATORS_KEY,
  region,
  regions,
  requiresKey,
  signOut,
} from './api/client.js';
import { CLUSTER_PAGES, DATA_PAGES, manualOf, REQUESTS_PAGE } from './pages.js';
import { SignIn, SwitchAccount } from './sign-in.js';
import { useAddress } from './ui/address.js';
import { restart } from './ui/edits.js';
import { useLoad } from './ui/hooks.js';
import { html } from './ui/html.js';
import { button, empty, failure, heading, manualLink, select, shownModule } from './ui/parts.js';
import { toggleTheme, useTheme } from './ui/theme.js';

/** @import {Page} from './pages.js' */

/** @param {{page: Page, path: string[]}} props */
function Content({ page, path }) {
  const [crash] = useErrorBoundary();
  const module = useLoad(page.load, [page.name]);
  return failure(crash) ?? shownModule(module, (loaded) => h(loaded.default, { path }));
}

/** @param {string} title @param {Page[]} pages @param {Page | undefined} current */
const links = (title, pages, current) =>
  pages.length > 0 &&
  html`<h2>${title}</h2>
    ${pages.map((page) => html`<a href="#/${page.name}" aria-current=${page === current ? 'page' : undefined}>${page.title}</a>`)}`;

function RegionChoice() {
  const [shown, setShown] = useState(region());
  const choose = async (/** @type {string} */ name) => {
    setShown(name);
    await restart(() => chooseRegion(name));
    setShown(region());
  };
  const options = regions().map((name) => /** @type {[string, string]} */ ([name, name]));
  return html`<label>Region ${select(shown, choose, options)}</label>`;
}

function Account() {
  const [switches, setSwitches] = useState(false);
  const theme = useTheme();
  const id = keyId() ?? '';
  return html`<footer>
    ${regions().length > 1 && h(RegionChoice, {})}
    <p class="muted">${requiresKey() ? `Key ${id}` : `Account ${/^\d{12}$/.test(id) ? id : '123456789012'}`}</p>
    <div class="row">
      ${requiresKey() ? button('Sign out', () => restart(signOut)) : button('Switch', () => setSwitches(true))}
      ${button(theme === 'dark' ? 'Light' : 'Dark', toggleTheme)}
    </div>
    ${switches && h(SwitchAccount, { onClose: () => setSwitches(false) })}
  </footer>`;
}

/** @param {{operates: boolean}} props */
function Frame({ operates }) {
  const cluster = { title: 'Cluster', pages: operates ? CLUSTER_PAGES : [] };
  const menu = isEmbedded()
    ? [{ title: 'Data', pages: [...DATA_PAGES, REQUESTS_PAGE] }, cluster]
    : [cluster, { title: 'Data', pages: DATA_PAGES }];
  const pages = menu.flatMap((group) => group.pages);
  const [name = pages[0].name, ...path] = useAddress().path;
  const page = pages.find((each) => each.name === name);
  const [showsMenu, setShowsMenu] = useState(false);
  const main = useRef(/** @type {HTMLElement | null} */ (null));
  const place = `${name}/${path[0] ?? ''}`;
  useLayoutEffect(() => {
    document.title = `${path[0] ?? page?.title ?? 'No such page'} · Stator`;
    setShowsMenu(false);
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [place]);
  const missing = CLUSTER_PAGES.some((each) => each.name === name)
    ? [heading('For operators'), empty(`The cluster's pages need ${OPERATORS_KEY}.`)]
    : [heading('No such page'), empty('Choose a page from the menu.')];
  return html`<div class="frame">
    <aside class=${showsMenu ? 'open' : ''}>
      <header>
        <a class="brand" href="#/"><img src="/console/icon.svg" alt="" />Stator</a>
        <button type="button" class="menu" aria-expanded=${showsMenu} onClick=${() => setShowsMenu(!showsMenu)}>Menu</button>
      </header>
      <nav aria-label="Pages" onClick=${() => setShowsMenu(false)}>
        ${menu.map((group) => links(group.title, group.pages, page))}
      </nav>
      <${Account} />
    </aside>
    <main ref=${main} tabindex="-1">
      ${manualLink(manualOf(page, path))}${page ? h(Content, { key: place, page, path }) : missing}
    </main>
  </div>`;
}

const firstView = () =>
  keyId() === undefined
    ? h(SignIn, { refusal: undefined })
    : isOperator().then(
        (operates) => h(Frame, { operates }),
        (refusal) => h(SignIn, { refusal }),
      );

// A page that the browser has kept for its Back button would still hold a key that has signed out since.
addEventListener('pageshow', (event) => event.persisted && location.reload());

try {
  await connect();
  render(await firstView(), document.body);
} catch (error) {
  render(html`<main>${failure(error)}</main>`, document.body);
}
