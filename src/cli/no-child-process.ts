// The build substitutes this empty module for the import of node:child_process in Commander. Only `verify` starts other
// programs, and it loads the real module itself.
export {};
