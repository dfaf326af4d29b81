import { fileURLToPath } from 'node:url';

/** Returns the path of a program in this directory. Only the tests need these, so they are not part of the product. */
export const getTestProgramPath = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** True if this process runs inside the User-Mode Linux kernel that in-kernel.sh boots. */
export const isUserModeLinux = process.env['KP2PCM_KERNEL'] === 'user-mode';
