#compdef lbctl
# Commands and options as `lbctl --help` lists them.
if ((CURRENT == 2)) && [[ $words[2] != -* ]]; then
    local -a commands
    commands=(${(f)"$(lbctl --help | sed -n '/^Commands:/,/^$/s/^  \([a-z-]*\).*/\1/p')"})
    compadd -a commands
elif [[ $words[CURRENT] != -* && $words[CURRENT-1] == (drain|undrain|describe|fine|drained) ]]; then
    compadd node backend service
elif [[ $words[CURRENT] != -* && $words[CURRENT-1] == wait ]]; then
    compadd fine drained up down
elif [[ $words[CURRENT] != -* && $words[CURRENT-1] == (up|down) ]]; then
    compadd backend
elif [[ $words[CURRENT] != -* && $words[CURRENT-1] == forget ]]; then
    compadd node
else
    _gnu_generic
fi
