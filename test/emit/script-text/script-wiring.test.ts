import { spawnSync } from 'node:child_process';
import { parse } from 'unbash';
import { expect, it } from 'vitest';
import { scriptNames } from '../../../src/emit/output-files.ts';
import { listFeatures } from '../../../src/emit/scripts/features.ts';
import { listPartsOfScript } from '../../../src/emit/scripts/parts.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { getScriptPart, scriptParts } from '../../../templates/scripts/index.ts';
import { getFixturePlans } from '../../docs/fixture-plans.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { conditionalCalls, unreachedCalls } from './script-dependencies.ts';

const findAll = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);
const listDefinitions = (text) => findAll(text, /^ *(\w+)\(\) [{(]/gm);

/** Lists the words of each command, also in substitutions. */
function listCommands(text) {
  const commands = [];
  JSON.stringify(parse(text), (_, node) => {
    if (node?.type === 'Command' && node.name)
      commands.push([node.name, ...node.suffix].map((word) => word.text));
    return node;
  });
  return commands;
}

const declaredHooks = findAll(getScriptPart('hooks'), / \[(\w+)\]=''/g);
const allFunctions = new Set(Object.values(scriptParts).flatMap(listDefinitions));
const isProgram = (word) => /^(?:crm_|attrd_updater$|stonith_admin$)/.test(word);

/** Returns the hooks that a command names. Two calls compute the name, for each step and for each agent. */
function listHooks([name, ...words]) {
  if (name === 'list_hook_functions') return words;
  if (!/^(?:add|run)_hook/.test(name) || words[0] === '"$1"') return [];
  const values = words[0].includes('{step}')
    ? ['prepare', 'cluster', 'configure', 'cutover']
    : ['drbd', 'pgsqlms', 'redis'];
  return values.map((value) => words[0].replaceAll('"', '').replace(/\$\{.*\}/, value));
}

/** Returns the functions that a command calls or passes on. Unlike most programs, a function has an underscore. */
function listFunctions([name, ...words]) {
  if (name === 'add_hook') return words.slice(1);
  if (/^(?:local|read|declare|compgen|grep)$/.test(name)) return [];
  const passed = words
    .slice(name.includes('_hook') ? 1 : 0)
    .filter((word) => allFunctions.has(word) || word?.startsWith('node_'));
  return [name, ...passed].filter((word) => /^[a-z0-9]+_\w+$/.test(word) && !isProgram(word));
}

const commandsOf = Object.fromEntries(
  Object.entries(scriptParts).map(([name, text]) => [name, listCommands(text)]),
);
const callsOf = Object.fromEntries(
  Object.entries(commandsOf).map(([name, commands]) => [name, [...new Set(commands.flatMap(listFunctions))]]),
);
const definitionsOf = Object.fromEntries(
  Object.entries(scriptParts).map(([name, text]) => [name, listDefinitions(text)]),
);

/** These options add parts that no fixture has. */
const options = [
  { agents: 'fast' },
  { quorumDevice: 'qnetd' },
  { quorumDevice: 'qnetd', fencing: 'watchdog' },
];
const plans = [
  ...getFixturePlans(),
  ...options.map((chosen) => [JSON.stringify(chosen), planNodes(renderVrrpPair({}), chosen).plan]),
];

const scripts = plans.flatMap(([fixture, plan]) =>
  renderMigrationScripts(plan).map(({ name, text }) => ({
    name,
    fixture,
    page: text.slice(0, text.indexOf('\n# Below this line')),
    parts: listPartsOfScript(name).flatMap((part) =>
      !part.when || listFeatures(plan).includes(part.when) ? part.name : [],
    ),
    agents: findAll(text, /^(print_\w+_agent)\(\) /gm),
  })),
);

it('the tested plans use every part', () => {
  expect([...new Set(scripts.flatMap(({ parts }) => parts))].sort()).toEqual(Object.keys(scriptParts).sort());
});

it('each hook that a part names is declared once, and some part runs each declared hook', () => {
  const commands = Object.values(commandsOf).flat();
  expect(commands.flatMap(listHooks).filter((hook) => !declaredHooks.includes(hook))).toEqual([]);
  const run = new Set(commands.filter(([name]) => name !== 'add_hook').flatMap(listHooks));
  expect([...run].sort()).toEqual([...declaredHooks].sort());
});

it('a part adds functions only to hooks that one of its scripts runs', () => {
  const idle = Object.entries(commandsOf).flatMap(([part, commands]) => {
    const neighbours = new Set(scripts.flatMap(({ parts }) => (parts.includes(part) ? parts : [])));
    const run = [...neighbours]
      .flatMap((other) => commandsOf[other])
      .filter(([name]) => name !== 'add_hook')
      .flatMap(listHooks);
    return commands.filter(([name, hook]) => name === 'add_hook' && !run.includes(hook));
  });
  expect(idle).toEqual([]);
});

it.each(scriptNames)(
  '%s defines each function that it calls or adds to a hook once, for every fixture',
  (script) => {
    const faults = {};
    for (const { fixture, page, parts, agents } of scripts.filter(({ name }) => name === script)) {
      const fixed = parts.flatMap((part) => findAll(scriptParts[part], /^(\w+)\(\) [{(]/gm));
      const embedded = script === 'migrate.sh' ? ['print_check_script', 'print_rollback_script'] : [];
      const defined = new Set([
        ...listDefinitions(page),
        ...parts.flatMap((part) => definitionsOf[part]),
        ...embedded,
        ...agents,
      ]);
      const steps = page.slice(
        page.search(/^install_plan_files\(|^# The steps follow|^# `on_member`|$(?!\n)/m),
      );
      for (const name of listCommands(steps).flatMap(listFunctions))
        if (!defined.has(name)) faults[`the page lacks ${name}`] = fixture;
      for (const name of fixed.sort().filter((name, index) => name === fixed[index + 1]))
        faults[`${name} is defined twice`] = fixture;
      for (const part of parts)
        for (const name of callsOf[part])
          if (
            !defined.has(name) &&
            !unreachedCalls[script]?.[part]?.includes(name) &&
            (conditionalCalls[name]?.test(page) ?? true)
          )
            faults[`${part} lacks ${name}`] = fixture;
    }
    expect(faults).toEqual({});
  },
);

it('no part probes for a function, or uses the array of the hooks itself', () => {
  const found = Object.keys(scriptParts).filter((name) =>
    /declare -F|type -t|\bhooks\[/.test(scriptParts[name]),
  );
  expect(found).toEqual(['hooks']);
});

it.each(['add_hook', 'run_hook'])('%s ends a script that names an unknown hook', (command) => {
  const input = `${getScriptPart('hooks')}\n${command} before_cutover true || true\necho continued`;
  expect(spawnSync('bash', { input, encoding: 'utf8' })).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining('the hook before_cutover'),
  });
});
