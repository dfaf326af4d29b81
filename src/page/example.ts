import lb1 from '../../fixtures/start/haproxy-pair/lb1.conf?raw';
import lb2 from '../../fixtures/start/haproxy-pair/lb2.conf?raw';
import { type PageFile, wrapTextAsFileContent } from './file-set.ts';

/** The two-node example from the README. */
export const example: readonly PageFile[] = [
  { path: 'lb1.conf', content: wrapTextAsFileContent(lb1) },
  { path: 'lb2.conf', content: wrapTextAsFileContent(lb2) },
];
