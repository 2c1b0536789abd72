# Whether a scenario that has failed may be repeated: only if it timed out, and not if a connection was also reset or
# closed, or a flow reached another backend. A second run would hide that.
may_repeat() { # OUTPUT
    local fault='(reset|closed|other_backend|nonsense|out_of_order)'
    grep -Eq 'waited in vain|\*\*\*Timeout|has not answered within|flowload: [0-9.]+ not_opened ' "$1" || return 1
    ! grep -Eq -e "flowload: [0-9.]+ $fault " -e "\"$fault\": ?[1-9]" -e 'Connection ?[Rr]eset' \
        -e '^error: failed: .*(surviv|keeps? (its|their) backend|where their flows|ha(s|ve) broken|connections? broke)' "$1"
}
