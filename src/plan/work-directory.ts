/** The directory in which the scripts keep their state on each node, unless KP_WORK_DIR names another one. */
export const defaultWorkDirectory = '/var/lib/kp2pcm/cluster';
