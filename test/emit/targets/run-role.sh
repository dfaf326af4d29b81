#!/bin/bash
# Runs the tasks of the Ansible role ha_cluster that write corosync.conf, the settings of sbd and the CIB. They work on
# the file cib.xml, and start no daemon. Private namespaces keep the host's files and the network out of their reach.
# Usage, in a directory with cib.xml and ha_cluster.yml: unshare --mount --net run-role.sh ROLE pcs|crmsh NODE,NODE
set -eu
role=$1 shell=$2 nodes=$3
for directory in /etc/corosync /var/lib/pacemaker/cib /var/log /run; do mount -t tmpfs none "$directory"; done
mkdir /var/log/crmsh
cp -a /usr/lib/ocf ocf
mount --bind ocf /usr/lib/ocf
if [[ $shell == pcs ]]; then
  # pcs sets stonith-watchdog-timeout only if sbd is enabled and configured, which tasks do that are left out here.
  mkdir -p /run/systemd/system
  mount --bind /bin/true /bin/systemctl
  mount -t tmpfs none /etc/default
  ln -s "$PWD/sbd" /etc/default/sbd
fi
# With tasks_from, Ansible looks for included task files beside the play.
ln -s "$role/tasks/shell_$shell"/* .
cat >play.yml <<END
- hosts: all
  connection: local
  gather_subset: min
  vars_files: [ha_cluster.yml$([[ $shell == pcs ]] || echo ", $role/vars/Suse.yml")]
  vars: { ha_cluster_hacluster_password: unused, __ha_cluster_is_booted: true, ansible_python_interpreter: /usr/bin/python3 }
  tasks:
    - include_role: { name: $role, tasks_from: shell_$shell/prepare_vars.yml, public: true }
    - include_role: { name: $role, tasks_from: shell_$shell/cluster-setup-corosync.yml }
    - template: { src: $role/templates/sbd, dest: $PWD/sbd }
      vars: { options: "{{ ha_cluster_sbd_options }}", node_name: "{{ inventory_hostname }}" }
      run_once: true
    # With crmsh, the role adds the quorum device to the running cluster.
    - set_fact: { __ha_cluster_qdevice_in_use: false }
    - include_role: { name: $role, tasks_from: shell_$shell/create-and-push-cib.yml }
      when: inventory_hostname == ansible_play_hosts[0]
END
HOME=$PWD CIB_file=$PWD/cib.xml LC_ALL=C.UTF-8 ANSIBLE_PIPELINING=1 ansible-playbook -i "$nodes," play.yml >ansible.log 2>&1 </dev/null ||
  { tail -n 20 ansible.log >&2 && exit 1; }
cp /etc/corosync/corosync.conf .
