import { render } from 'preact';
import { App } from './app.tsx';

// By default, the browser would replace the page with a file that is dropped outside the drop areas.
for (const name of ['dragover', 'drop']) addEventListener(name, (event) => event.preventDefault());

const json = document.getElementById('given')?.textContent?.trim();
const place = document.getElementById('page');
if (place) render(<App initialData={json ? JSON.parse(json) : { files: [], options: {} }} />, place);
