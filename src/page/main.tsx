import { render } from 'preact';
import { App } from './app.tsx';
import { keepFocusInSection } from './keep-focus.ts';

// Ignore a file that the user drags and drops outside the drop areas. Otherwise the browser would leave this page and
// open the file.
for (const name of ['dragover', 'drop']) addEventListener(name, (event) => event.preventDefault());

const json = document.getElementById('given')?.textContent?.trim();
const place = document.getElementById('page');
if (place) {
  render(<App initialData={json ? JSON.parse(json) : { files: [], options: {} }} />, place);
  keepFocusInSection(place);
}
