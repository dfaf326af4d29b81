import { render } from 'preact';
import { App } from './app.tsx';
import { givenIn } from './translated.ts';

const place = document.getElementById('page');
if (place) render(<App given={givenIn(document.getElementById('given')?.textContent ?? '')} />, place);
