import { describe, expect, it } from 'vitest';
import { parseInstanceWithLines, parseKeepalivedConf } from './understand-text.ts';

describe('the definition of a tracked object', () => {
  it('track_file defaults to weight 1 and no initial value', () => {
    const [file] = parseKeepalivedConf('track_file F {\nfile /var/f\n}').value.trackFiles;
    expect(file).toMatchObject({ name: 'F', path: '/var/f', weight: 1, reverse: false });
    expect(file).toHaveProperty('initial', undefined);
  });

  it.each([
    ['init_file', { value: 0, overwrite: false }],
    ['init_file 5 overwrite', { value: 5, overwrite: true }],
    ['init_file 5\ninit_file -7', { value: -7, overwrite: false }],
    ['init_file 5x', { value: 0, overwrite: false }],
  ])('track_file with %j has the initial value %j', (line, initial) => {
    expect(parseKeepalivedConf(`track_file F {\nfile /f\n${line}\n}`).value.trackFiles[0]?.initial).toEqual(
      initial,
    );
  });

  it.each([
    ['track_file', ''],
    ['vrrp_track_process', ''],
    ['bfd_instance', ''],
    ['bfd_instance', 'neighbor_ip nowhere'],
    ['bfd_instance', 'neighbor_ip 192.0.2.1\nsource_ip 2001:db8::1'],
  ])('the incomplete %s with the body %j is reported as removed', (keyword, line) => {
    expect(parseKeepalivedConf(`${keyword} X {\n${line}\n}`).codes).toContain('KP145');
  });

  it('a second track_file with the same name is reported and skipped', () => {
    const { value, codes } = parseKeepalivedConf('track_file F {\nfile /a\n}\ntrack_file F {\nfile /b\n}');
    expect(value.trackFiles.map(({ path }) => path)).toEqual(['/a']);
    expect(codes).toContain('KP105');
  });
});

describe('an entry of track_file, track_process or track_bfd', () => {
  const definitions = [
    'track_file F {\nfile /f\n}',
    'vrrp_track_process P {\nprocess p\n}',
    'bfd_instance B {\nneighbor_ip 192.0.2.9\n}',
  ].join('\n');
  const entries = 'track_file {\nF\n}\ntrack_process {\nP\n}\ntrack_bfd {\nB\n}';
  const lists = ['trackFiles', 'trackProcesses', 'trackBfds'] as const;

  it('has the default weight 1 for a file, and 0 for a process or a BFD session', () => {
    const { instance } = parseInstanceWithLines(entries, definitions);
    expect(lists.map((list) => instance[list][0]?.weight)).toEqual([1, 0, 0]);
  });

  it('is ignored and reported if its object is not defined', () => {
    const { instance, codes, ignored } = parseInstanceWithLines(entries);
    expect(lists.flatMap((list) => instance[list])).toEqual([]);
    expect(codes.filter((code) => code === 'KP112')).toHaveLength(3);
    expect(ignored).toHaveLength(3);
  });

  it('is reported if its bfd_instance is restricted to checkers', () => {
    const checker = 'bfd_instance B {\nneighbor_ip 192.0.2.9\nchecker\n}';
    expect(parseInstanceWithLines('track_bfd {\nB\n}', checker).codes).toContain('KP112');
  });

  it('loses its weight, with a message, if the instance is the address owner', () => {
    const { instance, codes } = parseInstanceWithLines(`priority 255\n${entries}`, definitions);
    expect(instance.trackFiles).toMatchObject([{ name: 'F', weight: 0 }]);
    expect(codes).toContain('KP117');
  });
});
