// This module is empty on purpose. The Commander library imports node:child_process, but kp2pcm does not use that part
// of Commander, so the build replaces the import with this module. `kp2pcm verify` does start other programs, and loads
// the real module itself.
export {};
