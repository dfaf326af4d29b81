import { fileURLToPath } from 'node:url';
import { templateModule, textModule } from './precompile.mjs';

/** Node's module hook for templates and `?raw`; see register.mjs. */
export async function load(url, context, nextLoad) {
  const { pathname, search } = new URL(url);
  const moduleOf = search === '?raw' ? textModule : pathname.endsWith('.hbs') && templateModule;
  if (!moduleOf) return nextLoad(url, context);
  return { format: 'module', source: moduleOf(fileURLToPath(url)), shortCircuit: true };
}
