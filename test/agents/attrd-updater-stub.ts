/**
 * Keeps each node attribute in the file ATTRIBUTE/NODE. Like Pacemaker 2.1.5, it answers only for the local node if the
 * environment names that node.
 */
export const attrdUpdaterStub = `node=\${NODE:-db1}
while [ $# -gt 0 ]; do case $1 in --node) node=$2;; --name) name=$2;; --update) value=$2;; esac; shift; done
if [ -n "\${value:-}" ]; then echo "$value" >"$name/$node"; exit; fi
for file in "$name"/\${OCF_RESKEY_CRM_meta_on_node:-*}; do
  read -r value <"$file" && echo "name=\\"$name\\" host=\\"\${file#*/}\\" value=\\"$value\\""
done`;
