# For tests of changes with small.sh: they tell configurations apart by the weight of the backend s1.
weights_in_files() { grep -hoP 'name: s1, address.*weight: \K\d+' "$RUN"/s?.yaml | xargs; }
files_have() { [ "$(weights_in_files)" = "$*" ]; } # WEIGHT-ON-S1 WEIGHT-ON-S2...
set_weight() { sed -Ei "/name: s1, address/s/weight: [0-9]+/weight: $2/" "$RUN/$1.yaml"; } # SERVER WEIGHT
# Prints the path of a copy of s1's file with this weight.
with_weight() { cp "$RUN/s1.yaml" "$RUN/new.yaml" && set_weight new "$1" && echo "$RUN/new.yaml"; } # WEIGHT
