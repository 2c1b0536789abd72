#!/usr/bin/env python3
"""What `keepalived -t` refuses, `lbctl import keepalived` refuses, too, and nothing else.

Lines that keepalived logs and skips are no reason to refuse: it runs without them.

Each case is a small configuration, or one of tests/golden/import/ with a random change.
keepalived also reports what it completes or corrects once the file is read, without a line
number: it runs with that, so such a file is taken. Skipped (77) where keepalived is not
installed.

import_oracle_test.py [SEED [CASES]]      default: 1 100
"""
import glob
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile

os.chdir(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
LBCTL = os.environ.get("LBCTL", "build/lbctl/lbctl")
# Reports with a line number of what it takes all the same.
TAKEN = re.compile(r"deprecated|Config files missing|No config files|uid/gid|interface"
                   r"|BFD .* not configured|track_file|has empty label|only applies to"
                   r"|already specified|used without sorry_server"
                   r"|has no real servers|Duplicate .* - (overwriting|replacing)"
                   # Keywords, values and braces that it skips:
                   r"|Unknown keyword|Extra '}'|(invalid|negative) number"
                   r"|number '\d+' outside range|Invalid (lvs_scheduler|connect_|http_protocol"
                   r"|HTTP_GET status|virtual_server smtp_alert|checker|inhibit_on_failure"
                   r"|IPv. persistence_granularity)"
                   r"|unknown \[.*\] routing|Unknown protocol|Unknown DNS|digest '.*' character"
                   r"|[Ww]eight \S+ is outside range|delay loop '.*' invalid|Quorum \S+ must be"
                   r"|Hysteresis \S+ must be|retry connection value|don't match - skipping"
                   r"|retry value invalid|persistence_timeout invalid|_timeout \S+ invalid")
HEAD = "virtual_server 10.1.1.1 80 {\nprotocol TCP\nlvs_sched rr\nlvs_method TUN\n"
REAL = "real_server 10.0.0.1 80 { weight 1 }\n"
IN_SERVER = """delay_loop 6 lvs_sched rr
delay_loop 1.5|delay_loop .5|delay_loop +1|delay_loop 0|delay_loop -1|delay_loop 6x|delay_loop 0x6
delay_loop
quorum 5|quorum 0|hysteresis 2|weight 0|weight 70000|retry 0|retry 3
persistence_timeout|persistence_timeout 0|persistence_timeout 50|persistence_engine sip
persistence_granularity 255.255.255.0|persistence_granularity 24
persistence_granularity x|persistence_granularity 255.255.0.256
lvs_method FOO|lvs_method DR|lvs_method TUN type gue|lvs_method TUN type gue port 6080
lvs_method TUN type gre csum
lvs_method TUN type ipip port 5|lvs_method TUN foo|lvs_sched xx|protocol icmp|protocol sctp
smtp_alert maybe|smtp_alert|sorry_server 10.0.0.9|sorry_server x|sorry_server 10.0.0.9 x|weigth 1
real_server 10.0.0.2 80|real_server 10.0.0.2 {}|real_server 10.0.0.300 80 {}
real_server 10.0.0.2 http {}
virtualhost "a b"|virtualhost "a b|virtualhost a#b|alpha {}|}|{|{}
$A=80|$A = 80|@foo bar|@^foo alpha|@^foo bar|~SEQ(i, 2, 4) real_server 10.0.0.$i 80 {}"""
IN_REAL = """weight 0|weight -1|weight 3000000000|uthreshold 5|inhibit_on_failure maybe
FOO_CHECK { }
TCP_CHECK|TCP_CHECK { }|TCP_CHECK { connect_timeout 3 }|TCP_CHECK { connect_timeout 0 }
TCP_CHECK { foo }
TCP_CHECK { connect_port 99999 }|TCP_CHECK { connect_ip 10.0.0.300 }|TCP_CHECK { retry 0 }
HTTP_GET { url { path / } }|HTTP_GET { url { path /~digest 64 } }
HTTP_GET { url { path /~status_code 200-299 404 } }
HTTP_GET { url { path /~status_code 700 } }|HTTP_GET { url { path /~status_code 299-200 } }
HTTP_GET { http_protocol 2~url { path / } }|SMTP_CHECK { host { connect_port 25 } }
DNS_CHECK { type ANY }
DNS_CHECK { type a }|MISC_CHECK { }|UDP_CHECK { payload xyz }
UDP_CHECK { payload 6162~require_reply 61X }
PING_CHECK { }"""
IN_SERVER6 = """persistence_granularity 255.255.255.0|persistence_granularity 64
persistence_granularity 0
persistence_granularity 129"""
GLOBALS = """lvs_timeouts|lvs_timeouts tcp|lvs_timeouts tcp 900
lvs_timeouts tcp 0 tcpfin 5 udp 2678400
lvs_timeouts tcp 900 udp|lvs_timeouts udp 2678401|lvs_timeouts sctp 5|lvs_timeouts udp x"""
GROUPS = """10.1.1.1-5 80|10.1.1.5-1 80|10.1.1.1-300 80|10.1.1.1/33 80|10.1.1.1/24 80|10.1.1.0/24 80
10.2.0.250-10.2.1.10 80|2001:db8::1-f 80|2001:db8::/120 80|fwmark 1|fwmark x|10.1.1.1 x
10.1.1.1-1 80
10.1.1.1-10.1.1.1 80|10.1.1.9-10.1.1.1 80|10.1.0.0/16|0.0.0.0/0 80|2001:db8::9-2001:db8::1 80
2001:db8::1-2001:db9::1 80|2001:db8::/32 80|2001:db8::-ffff 80|10.1.1.0-2001:db8::1 80"""


def run(*command, seconds=20):
    done = subprocess.run(command, capture_output=True, text=True, errors="replace",
                          timeout=seconds)
    return done.returncode, done.stdout + done.stderr


def keepalived_refuses(path):
    """None: it has crashed, or would never end, so nobody knows."""
    try:
        code, output = run("keepalived", "-t", "-f", path, seconds=5)
    except subprocess.TimeoutExpired:
        return None
    if code < 0:
        return None
    return any("Line " in line and not TAKEN.search(line) for line in output.splitlines())


def small_cases():
    for text in re.split(r"[|\n]", IN_SERVER):
        yield HEAD + text + "\n" + REAL + "}\n"
    for text in re.split(r"[|\n]", IN_SERVER6):
        yield HEAD.replace("10.1.1.1", "2001:db8::1") + text + "\n" + REAL + "}\n"
    for text in re.split(r"[|\n]", IN_REAL):
        yield HEAD + "real_server 10.0.0.1 80 {\n" + text.replace("~", "\n") + "\n}\n}\n"
    for text in re.split(r"[|\n]", GLOBALS):
        yield "global_defs {\n" + text + "\n}\n" + HEAD + REAL + "}\n"
    for text in re.split(r"[|\n]", GROUPS):
        yield ("virtual_server_group X {\n" + text + "\n}\n"
               + HEAD.replace("10.1.1.1 80", "group X") + REAL + "}\n")


def changed(text, chance):
    """One line is gone, twice there, or has a word of another line."""
    lines = text.splitlines()
    at = chance.choice([i for i, line in enumerate(lines) if not line.endswith("\\")])
    what = chance.choice(("remove", "repeat", "word"))
    if what == "remove":
        del lines[at]
    elif what == "repeat":
        lines.insert(at, lines[at])
    else:
        words = lines[at].split() or [""]
        words[chance.randrange(len(words))] = chance.choice(text.split())
        lines[at] = " ".join(words)
    return "\n".join(lines) + "\n"


def all_cases(seed, count):
    yield from small_cases()
    chance = random.Random(seed)
    texts = [open(path).read() for path in sorted(glob.glob("tests/golden/import/*.conf"))]
    texts = [text for text in texts if "vrrp" not in text and "global_defs" not in text]
    for _ in range(count if texts else 0):
        yield changed(chance.choice(texts), chance)


def check_samples(folder):
    """What keepalived takes of its own samples becomes a configuration that Holdfast takes."""
    wrong = 0
    for path in glob.glob("/usr/share/doc/keepalived/samples/keepalived.conf.*"):
        if "\nvirtual_server" not in open(path).read() or keepalived_refuses(path) is not False:
            continue
        done = subprocess.run((LBCTL, "import", "keepalived", path), capture_output=True, text=True)
        with open(folder + "/holdfast.yaml", "w") as file:
            file.write(done.stdout)
        if done.returncode > 1 or (done.stdout and run(LBCTL, "check", "--offline", file.name)[0]):
            wrong += 1
            print(f"--- {path}: {done.returncode}\n{done.stderr}")
    return wrong


def main():
    if not shutil.which("keepalived"):
        print("keepalived is not installed")
        sys.exit(77)
    seed = int(sys.argv[1]) if len(sys.argv) > 1 else 1
    wrong = count = 0
    with tempfile.TemporaryDirectory() as folder:
        wrong += check_samples(folder)
        path = folder + "/keepalived.conf"
        for text in all_cases(seed, int(sys.argv[2]) if len(sys.argv) > 2 else 100):
            with open(path, "w") as file:
                file.write(text)
            expected = keepalived_refuses(path)
            code, output = run(LBCTL, "import", "keepalived", path)
            count += 1
            if code not in (0, 1, 2) or (expected is not None and expected != (code == 2)):
                wrong += 1
                print(f"--- keepalived refuses: {expected}, lbctl: {code}\n{text}{output[-600:]}"
                      f"{run('keepalived', '-t', '-f', path)[1][:400]}")
    print(f"{count} cases, {wrong} wrong")
    sys.exit(wrong > 0)


main()
