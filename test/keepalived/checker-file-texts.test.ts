import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { virtualServerToJson } from '../../src/emit/config-document.ts';
import { buildLvsOnlyKeepalivedConf } from '../../src/keepalived/lvs/checker-file.ts';
import { buildLdirectordFiles } from '../../src/mapping/lvs/ldirectord-files.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { parseKeepalivedConf } from './understand-text.ts';

/** Generates texts with special characters that can appear between double quotes in keepalived.conf. */
const quotableText = fc
  .oneof(
    fc
      .array(fc.constantFrom(..."'\\$`<>&;:#!-={}%?*@|[](),+ \té日ax/"), { maxLength: 10 })
      .map((characters) => characters.join('')),
    fc.constantFrom(...hostileTexts),
    fc.string({ unit: 'grapheme', maxLength: 12 }),
  )
  .map((text) => text.replace(/["\r\n\0]/g, ''));

const buildLvsConfigurationWithTexts = ([
  a = '',
  b = '',
  c = '',
  d = '',
  e = '',
]: readonly string[]) => `global_defs {
notification_email {
"${a}"
}
notification_email_from "${b}"
smtp_server "${c}"
router_id "${d}"
}
virtual_server 198.51.100.1 80 {
protocol TCP
lb_algo rr
lb_kind NAT
virtualhost "${e}"
smtp_alert
quorum_up "/bin/x ${a}"
real_server 198.51.100.2 80 {
notify_down "/bin/x ${b}"
HTTP_GET {
url {
path "/${c}"
virtualhost "${d}"
regex "${e}"
}
}
}
}
virtual_server 198.51.100.1 81 {
protocol TCP
real_server 198.51.100.2 81 {
MISC_CHECK {
misc_path "/bin/x ${d}"
}
}
}
`;

const texts = fc.array(quotableText, { minLength: 5, maxLength: 5 });

it('virtual servers with special characters parse identically from the generated keepalived-checker.conf', async () => {
  let compared = 0;
  await fc.assert(
    fc.property(texts, (values) => {
      const original = parseKeepalivedConf(buildLvsConfigurationWithTexts(values)).value;
      const file = buildLvsOnlyKeepalivedConf(original);
      if (!file || file.unwritable.length > 0) return;
      compared += original.virtualServers.length;
      const reparsed = parseKeepalivedConf(file.text).value;
      expect(reparsed.virtualServers.map(virtualServerToJson)).toEqual(
        original.virtualServers.map(virtualServerToJson),
      );
    }),
    { numRuns: 80 },
  );
  expect(compared).toBeGreaterThan(100);
});

/**
 * ldirectord treats # as the start of a comment and each line as one setting (see its function read_config). A value
 * from keepalived.conf must therefore not add a # or a line break to ldirectord.cf.
 */
it('special characters in keepalived.conf cannot inject a line, comment or setting into ldirectord.cf', async () => {
  const setting = /^(?:virtual=\S+| {4}[a-z0-9]+=[^#]*)$/;
  await fc.assert(
    fc.property(texts, (values) => {
      const { virtualServers, directives } = parseKeepalivedConf(
        buildLvsConfigurationWithTexts(values),
      ).value;
      const { text } = buildLdirectordFiles(virtualServers, directives);
      const [head = '', ...sections] = text.trimEnd().split('\n\n');
      expect(head.split('\n').slice(1).join('\n')).toMatch(
        /^fork=yes\nautoreload=no\ncleanstop=no\nreaddquiescent=yes(?:\nemailalertfrom=[^\s"#]+)?$/,
      );
      expect(sections).toHaveLength(virtualServers.length);
      for (const line of sections.flatMap((section) => section.split('\n'))) {
        expect(line).toMatch(setting);
        // Check that a quoted value contains no further double quote, which would end the value early.
        for (const value of line.split(/, |= ?/).filter((part) => part.startsWith('"')))
          expect(value.slice(1, -1)).not.toContain('"');
      }
    }),
    { numRuns: 80 },
  );
});
