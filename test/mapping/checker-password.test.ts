import { expect, it } from 'vitest';
import { getDefaultTranslationOfKeyword } from '../../src/mapping/default-outcomes/index.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const tls = 'SSL {\npassword geheim\ncertificate /etc/cert\nkey /etc/key\n}\n';
const server = 'virtual_server 192.0.2.1 443 {\nreal_server 192.0.2.6 443 {\nSSL_GET {\n}\n}\n}\n';

it('the SSL password has its default outcome with an SSL_GET check, and is not-needed without one', () => {
  const getSslPasswordOutcome = (text: string) =>
    translateNodes({ lb1: text }).plan?.fates.find(({ path }) => path === 'SSL/password')?.fate;
  expect(getSslPasswordOutcome(tls + renderVrrpInstance() + server)).toBe(
    getDefaultTranslationOfKeyword(['SSL', 'password']).fate,
  );
  expect(getSslPasswordOutcome(tls + renderVrrpInstance())).toBe('not-needed');
});
