# Words for what programs and lbctl say as JSON.

# True of each, and there are some.
def each(things; condition): [things | condition] | length > 0 and all;

# lbctl status: code or text of a problem of the node ("": of any) match the pattern, and it has a remedy.
def has_problem(node; pattern): .problems | any((.nodes | join(" ") | contains(node)) and
    any(.code, .text; test(pattern)) and .remedy != "");

# lbctl's other views.
def node(name): .nodes[] | select(.name == name);
def backends: .nodes[].backends // [] | .[];
def backend(name): backends | select(.name == name);
# Of the backends that are meant, as all nodes say.
def each_backend(meant; condition): all(.nodes[]; .backends) and
    each(backends | select(.pool != "sticky") | select(meant); condition); # events leave that pool of chaos alone

# syncd
def member(name): .members[] | select(.name == name);
def members_alive: [.members[] | select(.state == "alive")] | length;
def members_ready: [.members[] | select(.state == "alive" and .ready)] | length;

# lbbgp
def announced: [.vips[] | select(.state == "announced")] | length;
def vip(address): .vips[] | select(.address == address);

def flows_to(address4; address6):
    [.backends[] | select(.address == address4 or .address == address6) | .flows] | add;

# All programs. lbctl lists counters, lbnode and lbhost have them by name.
def counter(name): (.counters | if type == "array" then map({(.name): .count}) | add else . end) +
    (.sharing // {}) |
    if name == "drops" then with_entries(select(.key | startswith("drop_"))) | add
    else .[name] // 0 end;

# An IPv4 address from a word of a BPF map.
def dotted($word): [1, 256, 65536, 16777216] | map(($word / . | floor) % 256 | tostring) | join(".");

# ip -j route: the weights of the next hops, as shares in thousandths, in the order of their
# devices.
def next_hop_shares: [.[].nexthops // [] | .[] | {dev, weight}] | sort_by(.dev) |
    (map(.weight) | add) as $all | map(.weight * 1000 / $all | round);
# They are these parts of the whole, within a hundredth: FRR's are in percent.
def are_about(parts): . as $have | (parts | add) as $all | length == (parts | length) and
    all(range(length); ($have[.] - parts[.] * 1000 / $all) | fabs <= 10);

# The recorder's packets of a connection: the node that the last one to the VIP went to; "" if none.
def last_node: map(select(.way == "out" and .to == "vip" and (.link | test("^spine.*-lb")))) |
    last | .link // "" | split("-")[1] // "";
