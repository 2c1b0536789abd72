#!/bin/bash
# The scripts and the playbook of docs/operation/deployments.md, each with a version that works and one that does not. No request
# fails, and no client gets the broken version.
source "$(dirname "$0")/../lib/scenario.sh"
source packaging/guide.sh
export SCRATCH PREFIX BIN BROKEN=2.5
PORT=8080 MEMBERS=$SCRATCH/holdfast/web.members

# What the page's commands call. The server webN is the lab's beN, and serves its version as /version.
mkdir "$SCRATCH"/{bin,holdfast}
cat >"$SCRATCH/bin/lbctl" <<'END'
#!/bin/sh
exec nsenter --net="/run/netns/${PREFIX}lb1" "$BIN/lbctl/lbctl" --instance "${PREFIX}lb1" "$@"
END
cat >"$SCRATCH/bin/ssh" <<'END'
#!/bin/bash
SERVER=$1 exec sh -c "${*:2}"
END
cat >"$SCRATCH/bin/install-app" <<END
#!/bin/bash
root=$SCRATCH/\$SERVER
pkill -f "http.server.*\$root" && pidwait -f "http.server.*\$root"
rm -rf "\$root" && mkdir "\$root"
[ "\$1" = $BROKEN ] || echo "\$1" >"\$root/version"
setsid nsenter --net="/run/netns/${PREFIX}be\${SERVER#web}" python3 -m http.server $PORT -d "\$root" &>/dev/null </dev/null 3>&- &
END
chmod +x "$SCRATCH"/bin/*
at_exit 'pkill -f "http.server.*$SCRATCH"'

as_operator() { # COMMAND...: keeps the output in $SCRATCH/output
    (cd "$SCRATCH" && PATH=$SCRATCH/bin:$PATH LC_ALL=C.UTF-8 "$@") </dev/null 2>&1 | tee "$SCRATCH/output"
}
stops() { ! as_operator "$@" && grep 'status 404' "$SCRATCH/output"; } # COMMAND...: because of the broken version
save_example() { # CHAPTER LANGUAGE FILE
    code docs/operation/deployments.md "$1" "$2" 1 |
        sed "s|/etc/holdfast|$SCRATCH/holdfast|; s/192.0.2.24/${ADDRESS4[be4]}/" >"$SCRATCH/$3"
    chmod +x "$SCRATCH/$3"
}
versions_are() { [ "$(cat "$SCRATCH"/web[123]/version | xargs)" = "$*" ]; } # VERSION...: of the servers that work
list_servers() { local n; for n; do echo "web$n ${ADDRESS4[be$n]}"; done >"$MEMBERS.new" && mv "$MEMBERS.new" "$MEMBERS"; } # NUMBER...
request() { in_ns client1 curl -sf -m 5 "http://${VIPS[0]}:$PORT/version"; }

for n in 1 2 3; do as_operator ssh web$n install-app 2.3; done
list_servers 1 2 3
edit_configs "/^services:/a\\    - {address: ${VIPS[0]}, port: $PORT, protocol: tcp, pool: web}
/^pools:/a\\    - {name: web, check: {type: http, path: /version}, discover: {file: $MEMBERS}}"
for n in 1 2 3; do wait_for 20 "web$n to serve" lbctl lb1 wait up backend web/web$n --timeout 0; done
wait_for 10 "an answer" request
while sleep 0.05; do request || echo "failed with $?"; done >"$SCRATCH/answers" &
CLIENT=$!
at_exit "kill $CLIENT"

save_example "With a script" sh deploy
expect "the script deploys a version" as_operator ./deploy 2.4
expect "all servers have it" versions_are 2.4 2.4 2.4
expect "the script fails for a broken version" stops ./deploy $BROKEN
expect "it has stopped at the first server" versions_are 2.4 2.4
expect "the script goes back to the former version" as_operator ./deploy 2.4

save_example "With Ansible" yaml deploy.yml
{
    printf '%s\n' "lb1 ansible_python_interpreter=/usr/bin/python3" "[web]"
    for n in 1 2 3; do echo "web$n ansible_python_interpreter='/usr/bin/env SERVER=web$n /usr/bin/python3'"; done
} >"$SCRATCH/inventory"
playbook=(ansible-playbook -i inventory -c local deploy.yml)
expect "the playbook fails for a broken version" stops "${playbook[@]}" -e version=$BROKEN
expect "it has stopped at the first server" versions_are 2.4 2.4
expect "the playbook deploys a version" as_operator "${playbook[@]}" -e version=2.6
expect "all servers have it" versions_are 2.6 2.6 2.6

save_example "With discovery" sh replace
as_operator ssh web4 install-app $BROKEN
expect "a broken server replaces none" stops ./replace
expect "the old server still serves" lbctl lb1 wait up backend web/web1 --timeout 0
list_servers 1 2 3
wait_for 10 "web4 to leave the pool" has lb1 backends 'all(.nodes[].backends[]; .name != "web4")'
as_operator ssh web4 install-app 2.7
expect "a server that works replaces the old one" as_operator ./replace
pkill -f "http.server.*$SCRATCH/web1"
expect_within 10 "clients get the new server" grep -qx 2.7 "$SCRATCH/answers"
expect "no request has failed" test "$(sort -u "$SCRATCH/answers" | xargs)" = "2.3 2.4 2.6 2.7"
