/** The script that gives nfs-ganesha the same host name on every node. A stored plan of an earlier release lacks it. */
export const ganeshaHostNamePath = '/usr/local/lib/kp2pcm/ganesha-host-name.sh';
