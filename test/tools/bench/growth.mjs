// Measures how the CPU time and memory use of kp2pcm grow with the number of VRRP instances.
// Run it after `npm run build`: node test/tools/bench/growth.mjs [INSTANCES…]
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { measureCpuAndMemory, median, program } from './measured-run.mjs';

/**
 * Generates a keepalived.conf with the given number of VRRP instances, each with one VIP and a track script. Each
 * interface gets at most 250 instances, because virtual_router_id cannot exceed 255.
 */
function generateConfiguration(instances) {
  const blocks = ['vrrp_script chk {\n    script "/usr/bin/killall -0 haproxy"\n    interval 2\n}\n'];
  for (let number = 0; number < instances; number++) {
    blocks.push(`vrrp_instance VI_${number} {
    state BACKUP
    interface eth${Math.floor(number / 250)}
    virtual_router_id ${(number % 250) + 1}
    priority 100
    virtual_ipaddress {
        10.${number >> 16}.${(number >> 8) & 255}.${number & 255}/8
    }
    track_script {
        chk
    }
}
`);
  }
  return blocks.join('');
}

const words = process.argv.slice(2);
const sizes = words.length > 0 ? words.map(Number) : [1, 1000, 3000, 10_000];
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-growth-'));
try {
  console.log(`Node ${process.versions.node}, median of 3 runs, time of the processor`);
  console.log('per instance: beyond the smallest, and as a multiple of the row above\n');
  console.log('instances      input       time        per instance     memory        per instance');
  let base;
  const above = {};
  for (const instances of sizes) {
    const text = generateConfiguration(instances);
    const file = join(folder, `${instances}.conf`);
    writeFileSync(file, text);
    const runs = [1, 2, 3].map(() => measureCpuAndMemory([program, '--color=never', file]));
    const time = median(runs.map(({ milliseconds }) => milliseconds));
    const memory = median(runs.map(({ mebibytes }) => mebibytes));
    base ??= { instances, time, memory };
    const more = instances - base.instances;
    const formatCostPerInstance = (figure, digits, unit) => {
      if (more <= 0) return '-';
      const ratio = above[unit] === undefined ? '' : `  × ${(figure / more / above[unit]).toFixed(2)}`;
      above[unit] = figure / more;
      return `${above[unit].toFixed(digits)} ${unit}${ratio}`;
    };
    console.log(
      [
        String(instances).padStart(9),
        `${Math.round(text.length / 1000)} kB`.padStart(11),
        `${(time / 1000).toFixed(2)} s`.padStart(11),
        formatCostPerInstance(time - base.time, 2, 'ms').padStart(20),
        `${Math.round(memory)} MiB`.padStart(11),
        formatCostPerInstance((memory - base.memory) * 1024, 0, 'KiB').padStart(20),
      ].join(''),
    );
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
