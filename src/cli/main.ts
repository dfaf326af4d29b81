// This entry point runs kp2pcm from its sources (npm run dev).
import { start } from './process/start.ts';

start();
