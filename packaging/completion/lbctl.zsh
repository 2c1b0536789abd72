#compdef lbctl
# Commands and options as `lbctl help` lists them.
local -a commands
commands=(${(f)"$(lbctl help all | sed -n 's/^  \([a-z][a-z-]*\)  .*/\1/p')"})
if [[ $words[CURRENT] == -* ]]; then
    local command=${${words:*commands}[1]}
    compadd -- ${(f)"$({ lbctl help $command; lbctl help all; } | sed -n 's/^  \(--[a-z-]*\).*/\1/p')"}
elif ((CURRENT == 2)) || [[ $words[CURRENT-1] == help ]]; then
    compadd -a commands
elif [[ $words[CURRENT-1] == (drain|undrain|describe|fine|drained) ]]; then
    compadd node backend service
elif [[ $words[CURRENT-1] == wait ]]; then
    compadd fine drained up down
elif [[ $words[CURRENT-1] == (up|down) ]]; then
    compadd backend
elif [[ $words[CURRENT-1] == forget ]]; then
    compadd node
else
    _files
fi
