// This file lets Node run kp2pcm without a build, by loading TypeScript files and Handlebars templates directly.
// Usage: node --import ./build/register.mjs FILE.ts
import { register } from 'node:module';
import 'tsx';

register('./load-hook.mjs', import.meta.url);
