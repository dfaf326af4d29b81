import { render } from 'preact';
import { App } from './app.tsx';

// A file that is dropped beside the places for files must not replace the page.
for (const name of ['dragover', 'drop']) addEventListener(name, (event) => event.preventDefault());

const json = document.getElementById('given')?.textContent?.trim();
const place = document.getElementById('page');
if (place) render(<App given={json ? JSON.parse(json) : { files: [], options: {} }} />, place);
