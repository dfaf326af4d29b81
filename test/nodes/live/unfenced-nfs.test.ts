import { expect, it } from 'vitest';
import { forms } from '../gate/forms.ts';
import { playForm } from '../gate/play-form.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

it.skipIf(!canRunClusterTests())('the form nfs fails the gate without its fencing', async () => {
  const form = { ...forms.nfs, settings: { ...forms.nfs.settings, fencing: 'none' } };
  expect(await playForm(form, ['cut:active'])).toContainEqual(
    expect.stringMatching(/^cut:active: the disk was mounted twice/),
  );
});
