# Commands and options as `lbctl help` lists them, and names as the cluster has them.
_lbctl_names() { # WHAT
    case $1 in
        node) lbctl nodes 2>/dev/null | awk 'NR > 1 { print $1 }' ;;
        backend) lbctl backends 2>/dev/null | awk 'NR > 1 { print $1 "/" $2 }' ;;
        pool) lbctl backends 2>/dev/null | awk 'NR > 1 { print $1 }' | sort -u ;;
        service) lbctl services 2>/dev/null | awk 'NR > 1 { print $1 }' | sort -u ;;
    esac
}
_lbctl_commands() { lbctl help all | sed -n 's/^  \([a-z][a-z-]*\)  .*/\1/p'; }
_lbctl_options() { # of the command on the line, and of all commands
    local command
    command=$(printf '%s\n' "${COMP_WORDS[@]:1}" | grep -Fx -m 1 -f <(_lbctl_commands))
    { [ -z "$command" ] || lbctl help "$command"; lbctl help all; } | sed -n 's/^  \(--[a-z-]*\).*/\1/p'
}
_lbctl() {
    local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]}
    complete_by() { mapfile -t COMPREPLY < <(compgen -W "$1" -- "$word"); }
    case $before in
        --node | -n | --canary | node) complete_by "$(_lbctl_names node)"; return ;;
        --pool) complete_by "$(_lbctl_names pool)"; return ;;
        --sort) complete_by "packets bytes connections"; return ;;
        --backend) complete_by "$(_lbctl_names backend)"; return ;;
        backend | disable | enable | weight | activate) complete_by "$(_lbctl_names backend)"; return ;;
        service | --service) complete_by "$(_lbctl_names service)"; return ;;
    esac
    case $word in
        -*) complete_by "$(_lbctl_options)" ;;
        *)
            case $before in
                drain | undrain | describe | fine | drained) complete_by "node backend service" ;;
                clients) complete_by "backend service" ;;
                wait) complete_by "fine drained up down" ;;
                up | down) complete_by backend ;;
                forget) complete_by node ;;
                import) complete_by "keepalived ipvsadm metallb" ;;
                check | diff | apply | init | quic | cookie | support-bundle | keepalived | ipvsadm | metallb | --write | -w | --token-file | --tls-cert | --tls-key) mapfile -t COMPREPLY < <(compgen -f -- "$word") ;;
                lbctl | help) complete_by "$(_lbctl_commands)" ;;
            esac
            ;;
    esac
}
complete -F _lbctl lbctl
