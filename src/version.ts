/**
 * The version of kp2pcm. It repeats package.json so that no file has to be read at run time, and a test checks that
 * both agree.
 */
export const version = '1.0.0';
