"""Why a connection broke: a first guess, in words, from what was collected of it. A pure function.

A case is an object:
    report    what the load said: time, what, request, client, vip, backend (its name; "nobody");
              what is ASKED if no load said so, but somebody asks about the connection
    packets   of the flow, from all rings, in the order of time
    names     pairs of a name and an address or prefix
    pins      by node, as pintool shows them
    changed   by "NODE PROGRAM": counters that rose since the load began
    traffic   by link: what else went over it around the event, as `recorder links` counts
    programs  by "NAME PROGRAM": whether it runs, and since when
    states    by backend that is not up: its state and the cause, as a node reports them
    until     when the rings were read for the last time
    covered_since   from when on all rings have all packets
"""
import re

from story import Names, attempts_of, clock, requests_of, role

LATE = 0.9  # seconds: a request that waited so long is the one that was reported
SLACK = 0.3  # between the load's clock when it asks, and the packet
ASKED = "asked"
MOST = 4000  # packets of a transfer that are looked at: the last
RECENT = 10  # seconds before a break in which its cause is looked for
WAITED = re.compile(r"(?:no answer for|gap of) (\d+) ms")
ASKING = ("flows_asked", "flows_told", "flows_guessed")  # counters of unknown flows


def since_last_opening(packets):
    """Ports are used again: what was before the client's last SYN belongs to another connection."""
    opening = [p for p in packets if p["to"] == "vip" and "S" in p["flags"] and not p.get("icmp")]
    if not opening:
        return packets
    first = next(p for p in opening if p["seq"] == opening[-1]["seq"])
    return packets[packets.index(first):]


class Case:
    def __init__(self, case):
        self.report = case["report"]
        self.until = case.get("until")  # when the rings were read for the last time
        self.names = Names(case.get("names", ()))
        self.pins = case.get("pins", {})
        self.changed = case.get("changed", {})
        self.traffic = case.get("traffic", {})
        self.programs = case.get("programs", {})
        self.states = case.get("states", {})
        self.covered_since = case.get("covered_since", 0)
        whole = [p for p in case.get("packets", []) if p["time"] >= self.covered_since]
        self.is_asked = self.report["what"] == ASKED
        self.counted_since = "their programs began" if self.is_asked else "the load began"
        self.attempts = attempts_of(since_last_opening(whole)[-MOST:], self.names)
        self.requests = requests_of(self.attempts, self.is_asked)

    def pin(self, node):
        return self.names.of_backend(self.pins.get(node, {}).get("pin", ""))

    def choice(self, node, which="choice"):
        return self.names.of_backend(self.pins.get(node, {}).get(which, ""))

    def counter(self, who, name):
        return self.changed.get(who, {}).get(name, 0)

    def drops(self, who):
        return {k: v for k, v in self.changed.get(who, {}).items() if k.startswith("drop_")}

    def runs(self, name, program):
        """None: not known."""
        return self.programs.get("%s %s" % (name, program), {}).get("alive")

    def started(self, name, program):
        return self.programs.get("%s %s" % (name, program), {}).get("since", 0)

    def sent_by(self, name):
        """Packets that others saw it send, of whatever flows: [plain, tunnelled]."""
        ways = [t["in"] for link, t in self.traffic.items() if link.endswith("-" + name)]
        return [sum(w["plain"] for w in ways), sum(w["tunnelled"] for w in ways)]

    def resets_by(self, name):
        links = [t for link, t in self.traffic.items() if link.endswith("-" + name)]
        return sum(t["in"]["resets"] for t in links)


def asked_at(report):
    """When the request was sent that the load waited for, as it says; None: it does not say."""
    waited = WAITED.match(report["what"])
    return report["time"] - int(waited[1]) / 1e3 if waited else None


def candidates(case):
    """The requests that a report may be about."""
    if case.is_asked:
        return case.requests
    end, begin = case.report["time"] + SLACK, asked_at(case.report)
    begin = case.report["time"] - RECENT if begin is None else begin - SLACK
    return [r for r in case.requests if r.first.time <= end and r.last.time >= begin]


def reported_request(case):
    """The request that waited long, or met a reset, or was not answered; None: none did."""
    for request in candidates(case):
        if any(a.resets for a in request.attempts):
            return request
        if request.answered_at is None or request.waited >= LATE:
            return request
    return None


def last_good(case, before):
    """The last attempt before a time that a backend has answered without a reset."""
    good = [a for a in case.attempts if a.time < before and a.answers and not a.resets]
    return good[-1] if good else None


def first_reset(case):
    """The first reset by a backend, and the attempt that met it."""
    for attempt in case.attempts:
        if attempt.resets:
            return attempt, attempt.resets[0]
    return None, None


def how_it_got_there(attempt, backend):
    """The node that sent it towards the backend, and the step in which it did."""
    sent = [s for s in attempt.steps if role(s["from"]) == "lb" and s["tunnel"] != "second_chance"]
    return (sent[-1]["from"], sent[-1]) if sent else (None, None)


def slot_words(case, node):
    choice, former = case.choice(node), case.choice(node, "former_choice")
    if not choice:
        return ""
    before = ", the one before %s" % former if former else ", and has been no other"
    return "the slot's choice there is %s%s" % (choice, before)


def drops_words(case, who):
    drops = ", ".join("%s %d" % pair for pair in sorted(case.drops(who).items()))
    return "drops since %s are %s" % (case.counted_since, drops)


def counters_words(case, who, *counters):
    texts = ["%s %d" % (c, case.counter(who, c)) for c in counters if case.counter(who, c)]
    return " (%s since %s: %s)" % (who, case.counted_since, ", ".join(texts)) if texts else ""


def owners_words(case, node):
    owners = [case.names.of(a) for a in case.pins.get(node, {}).get("may_know", [])]
    return " and ".join(owners) or "nobody"


def restart_words(case, node, since):
    started = case.started(node, "lbnode")
    is_recent = since and started > since - 60
    return " Its lbnode was started at %s." % clock(started) if is_recent else ""


def pin_changed(case, attempt, node, backend, home, good):
    """A node that had sent it to its backend sends it elsewhere, without having asked anybody."""
    words = "%s sent it to %s from %s on%s; until %s it had sent it to %s." % (
        node, backend, clock(attempt.time), no_socket(attempt), clock(good.time), home)
    pin, choice, former = case.pin(node), case.choice(node), case.choice(node, "former_choice")
    state, cause = case.states.get(home, ("up", ""))
    if state == "disabled":
        return "backend_disabled", words + (
            " %s is disabled%s, so its connections are moved to other backends.") % (
            home, " (%s)" % cause if cause else "")
    if backend == choice and pin != backend:
        return "pin_gone", words + (
            " Its pin of the flow is gone, so the packet went by the slot's choice.")
    if pin == backend and backend == choice and case.counter(node + " lbnode", "flows_guessed"):
        return "wrong_guess", words + (
            " %s is the slot's choice, and its pin says so: the former one was lost, and this may "
            "be a guess%s.") % (
            backend, counters_words(case, node + " lbnode", *ASKING))
    if pin == backend and backend not in (choice, former):
        return "pin_rewritten", words + (
            " Its pin says %s, though %s: nothing chose that backend. The pin was changed by hand, "
            "or a wrong or forged record was taken for newer.") % (pin, slot_words(case, node))
    if pin == backend:
        return "pin_rewritten", words + (
            " Its pin says %s now (%s): the pin was changed by hand, or by a wrong or forged "
            "record.") % (pin, slot_words(case, node))
    return "pin_rewritten", words + " Its pin says %s by now; %s." % (
        pin or "nothing", slot_words(case, node))


def no_socket(attempt):
    return ", where no socket was" if attempt.resets else ""


def other_node(case, attempt, node, backend, home, good):
    """The flow has come to another node, which sends it to another backend."""
    came = [a for a in case.attempts if a.time <= good.time and a.nodes and a.nodes[0] != node]
    former = came[-1] if came else good
    words = "Until %s it went by %s to %s; then %s got it, and from %s on sent it to %s%s." % (
        clock(former.time), former.nodes[0] if former.nodes else "no node", home, node,
        clock(attempt.time), backend, no_socket(attempt))
    who = node + " lbnode"
    chances = [a for a in case.attempts if former.time < a.time <= attempt.time and
               any(s["from"] == node and s["tunnel"] == "second_chance" for s in a.steps)]
    elsewhere = [(n, case.pin(n)) for n in sorted(case.pins) if n != node]
    others = "".join("; %s's pin says %s" % pair
                     for pair in elsewhere if pair[1] not in ("", backend))
    asked = chances and "It did not know the flow and asked %s from %s on" % (
        owners_words(case, node), clock(chances[0].time))
    if chances and case.counter(who, "flows_guessed"):
        return "wrong_guess", words + (
            " %s; its pin is a guess, made since nobody knew the flow, or an owner did not answer "
            "in time%s%s.") % (
            asked, counters_words(case, who, *ASKING), others)
    if chances:
        return "wrong_record", words + (
            " %s; its pin says %s by now: what it was told is wrong. It was the record of an "
            "earlier connection with the same ports, or a forged record%s%s.") % (
            asked, case.pin(node) or "nothing",
            counters_words(case, who, "flows_asked", "flows_told"), others)
    if case.pin(node) == backend and backend != case.choice(node):
        return "wrong_record", words + (
            " Its pin says %s, which is not the slot's choice (%s), and it had not asked for the "
            "flow: the pin comes from an earlier connection with the same ports, or from a forged "
            "record%s.") % (
            backend, case.choice(node) or "?", others)
    if backend == case.choice(node):
        return "unknown_flow", words + (
            " %s is the slot's choice: the node knew nothing of the flow, and did not wait for %s "
            "to tell%s%s.") % (
            backend, owners_words(case, node), counters_words(
                case, who, "flows_adopted", "second_chances_limited", "flows_asked"), others)
    return "not_known", words + " Why is not known: its pin says %s, %s%s." % (
        case.pin(node) or "nothing", slot_words(case, node), others)


def told_wrong(case, attempt, backend, home, good):
    """It took a second chance to a node that knows the flow, but not its backend."""
    first, last = attempt.nodes[0], attempt.nodes[-1]
    return "wrong_record", (
        "Until %s it went by %s to %s; then %s got it, did not know the flow, and asked %s, which "
        "sent it to %s%s. Its pin says so, though the slot's choice there is %s: it had a wrong or "
        "forged record.") % (
        clock(good.time), good.nodes[0] if good.nodes else "no node", home, first, last, backend,
        no_socket(attempt), case.choice(last) or "?")


def nobody_knew(case, attempt, backend, home, good):
    """It took a second chance, and still came to the wrong backend."""
    chain, last = attempt.nodes, attempt.nodes[-1]
    first = chain[0]
    if good and case.pin(last) == backend and backend != case.choice(last):
        return told_wrong(case, attempt, backend, home, good)
    same = good and good.nodes and good.nodes[-1] == first and len(good.nodes) == 1
    if same:
        words = ("%s had sent it to %s itself until %s, and did not know the flow any more at %s: "
                 "its pin was taken out or gave way.") % (
            first, home, clock(good.time), clock(attempt.time))
    else:
        words = "%s got it at %s and did not know the flow." % (first, clock(attempt.time))
    words += " By a second chance it went on to %s, which %s" % (
        ", then ".join(chain[1:]),
        "did not know it either and sent it by the slot's choice to " + first_target(attempt, last)
        if case.pin(last) != backend else "sent it to %s, as its pin says" % backend)
    passed = [s for s in attempt.steps if role(s["from"]) == "be"]
    if passed:
        words += "; that passed it on to %s, its last chance" % passed[-1]["destination"]
    words += no_socket(attempt) + "."
    if case.runs(last, "syncd") is False or case.runs(first, "syncd") is False:
        words += " No syncd ran there, so nothing could be asked."
    else:
        words += " No record of it was to be had from %s%s." % (
            owners_words(case, first),
            counters_words(case, first + " lbnode", *ASKING, "pins_displaced"))
    words += restart_words(case, first, good.time if good else 0)
    return "pin_gone" if same else "unknown_flow", words


def first_target(attempt, node):
    sent = [s for s in attempt.steps
            if s["from"] == node and s["tunnel"] not in ("none", "second_chance")]
    return sent[0]["destination"] if sent else "no backend"


def wrong_backend(case, attempt, backend, home, good):
    node, step = how_it_got_there(attempt, backend)
    if node is None:
        return "not_known", "It came to %s at %s, and no node was seen to send it there." % (
            backend, clock(attempt.time))
    if len(attempt.nodes) > 1:
        return nobody_knew(case, attempt, backend, home, good)
    if good and good.nodes and good.nodes[-1] == node and len(good.nodes) == 1:
        kind, words = pin_changed(case, attempt, node, backend, home, good)
    elif good:
        kind, words = other_node(case, attempt, node, backend, home, good)
    else:
        kind = "unknown_flow"
        words = "%s sent it to %s at %s%s; what was before the rings do not hold." % (
            node, backend, clock(attempt.time), no_socket(attempt))
    if step["tunnel"] == "last_chance":
        not_taken = ", which %s did not take" % backend if backend == step["destination"] else ""
        words += " It named %s as its last chance%s." % (step["other"], not_taken)
    return kind, words


def own_reset(case, attempt, backend, good):
    """The backend that it had been with resets it."""
    others = case.resets_by(backend) - len(attempt.resets)
    words = "%s, its own backend, reset it at %s" % (backend, clock(attempt.resets[0]["time"]))
    if case.runs(backend, "responder") is False:
        return "backend_died", words + (
            ": its server is dead (%d more resets at that time).") % max(others, 0)
    if case.started(backend, "responder") > (good.time if good else attempt.time) - 1:
        return "backend_died", words + ": its server was restarted at %s." % clock(
            case.started(backend, "responder"))
    if others > 3:
        return "backend_died", words + (
            ", and %d other connections: its server died, or the host lost its sockets.") % others
    return "backend_reset", words + (
        ", and hardly any other: its server closed it, or its kernel does not take the packet for "
        "the connection's.")


def refused(attempt, backend):
    return "refused", "%s refused it at %s: no server listens there." % (
        backend, clock(attempt.time))


def home_of(case, good):
    """The backend that the connection was with: the last that answered, or whom the load names."""
    if good and good.answers:
        return good.answers[-1]["from"]
    name = case.report.get("backend", "")
    return name if role(name) == "be" else ""


def reset(case, attempt, answer):
    good = last_good(case, attempt.time)
    backend, home = answer["from"], home_of(case, good)
    if "S" in attempt.flags:
        return refused(attempt, backend)
    if backend == home:
        return own_reset(case, attempt, backend, good)
    return wrong_backend(case, attempt, backend, home or "another backend", good)


def closed(case):
    """The backend ended the connection in order, before its client did."""
    for attempt in case.attempts:
        if "F" in attempt.flags:
            return None
        for answer in attempt.answers:
            if "F" in answer["flags"]:
                dead = case.runs(answer["from"], "responder") is False
                kind = "backend_died" if dead else "backend_closed"
                return kind, "%s ended the connection at %s%s." % (
                    answer["from"], clock(answer["time"]), ": its server is dead" if dead else
                    ": its server closed it, or was ended")
    return None


def silent_node(case, attempt, node, ending):
    plain, tunnelled = case.sent_by(node)
    who = node + " lbnode"
    words = "%s got it at %s and sent it nowhere" % (node, clock(attempt.time))
    if case.traffic and not tunnelled:
        return "node_dead", words + (
            ": it forwarded nothing at all at that time, so it was dead, or its links were"
            "%s") % ending
    if case.drops(who):
        return "node_dropped", words + ", while it forwarded %d others: its %s%s" % (
            tunnelled, drops_words(case, who), ending)
    return "node_dropped", words + (
        ", while it forwarded %d other packets; no drop was counted%s") % (tunnelled, ending)


def mute_backend(case, attempts, backend, ending):
    """It got the packets, and nothing came back."""
    words = "%s got %d packet%s of it from %s on, out of the tunnel, and answered none" % (
        backend, len(attempts), "s" if len(attempts) > 1 else "", clock(attempts[0].time))
    others = case.sent_by(backend)[0]
    if case.traffic and not others:
        return "backend_dead", words + (
            "; nor anybody else at that time: the host or its links hang%s") % ending
    return "backend_drops_flow", words + (
        ", while it sent %d packets to other clients: something at %s drops this flow, such as a "
        "rule of nftables%s") % (others, backend, ending)


def not_unwrapped(case, attempt, backend, ending):
    words = "It was sent to %s at %s and never came out of its tunnel there" % (
        backend, clock(attempt.time))
    if case.runs(backend, "lbhost") is False:
        return "lbhost_dead", words + ": lbhost is dead%s" % ending
    if case.drops(backend + " lbhost"):
        return "lbhost_dropped", words + ": lbhost's %s%s" % (
            drops_words(case, backend + " lbhost"), ending)
    return "link_down", words + ": its link was down, or lbhost was not at work%s" % ending


def no_answer(case, attempts, backend, ending):
    """The backend's kernel got it and sent something, but no answer came of it."""
    answers = [a for t in attempts for a in t.answers]
    delivered = [d for t in attempts for d in t.delivered]
    if not delivered:
        return "answer_lost", (
            "%s answered at %s, and nothing of it reached the client: it was lost between them"
            "%s") % (
            backend, clock(answers[0]["time"]), ending)
    if any(a["length"] for a in answers):
        return "answer_lost", "%s answered at %s, and not all of it reached the client%s" % (
            backend, clock(answers[0]["time"]), ending)
    return "server_hangs", (
        "The kernel of %s acknowledged the request at %s, and its server did not answer it%s") % (
        backend, clock(answers[0]["time"]), ending)


def ending_words(case, request):
    again = len(request.attempts) - 1
    words = "; the client did not send it again"
    if again:
        words = "; the client sent it again %d time%s" % (again, "" if again == 1 else "s")
    if request.answered_at is None:
        return words + ", and it was not answered%s." % (
            " until " + clock(case.until) if case.until else "")
    last = [a for a in request.attempts if a.time <= request.answered_at][-1]
    return words + ". After %d ms it was answered, by way of %s to %s." % (
        request.waited * 1e3, " and ".join(last.nodes) or "no node",
        " and ".join(last.backends) or "no backend")


def lost_between(attempt, ending):
    last = attempt.steps[-1]
    if last["from"] and role(last["to"]) in ("edge", "spine"):
        return "lost_in_network", (
            "It came to %s at %s and was not seen to leave: there was no route, or its link was "
            "down%s") % (
            last["to"], clock(last["time"]), ending)
    return "not_known", "It was last seen from %s to %s at %s%s" % (
        last["from"], last["to"], clock(last["time"]), ending)


def unanswered(case, request):
    """No reset: where did the packets end?"""
    ending = ending_words(case, request)
    failed = [a for a in request.attempts if request.answered_at is None or not a.is_answered()]
    failed = failed or request.attempts
    attempt = failed[0]
    good = last_good(case, request.first.time)
    home = home_of(case, good)
    inside = [a for a in failed if a.inside]
    last = attempt.steps[-1]
    if any(a.answers for a in failed):
        answered = [a for a in failed if a.answers]
        return no_answer(case, answered, answered[0].answers[0]["from"], ending)
    if inside:
        backend = inside[0].inside[-1]
        if home and backend != home:
            kind, words = wrong_backend(case, inside[0], backend, home, good)
            return kind, words + " Nothing came back" + ending
        return mute_backend(case, inside, backend, ending)
    if role(last["to"]) == "lb":
        return silent_node(case, attempt, last["to"], ending)
    if role(last["to"]) == "be":
        return not_unwrapped(case, attempt, last["to"], ending)
    return lost_between(attempt, ending)


def nothing_wrong(case):
    time, asked = case.report["time"], asked_at(case.report)
    if case.covered_since > case.report["time"]:
        return "not_known", (
            "Not known: the rings were read too late, and go back to %s only."
        ) % clock(case.covered_since)
    if not case.attempts:
        return "not_known", (
            "Not known: the rings hold no packet of this connection around %s.") % clock(time)
    found = [r for r in candidates(case)
             if r.answered_at and (asked is None or r.first.time >= asked - SLACK)]
    if asked is not None and not found:
        return "client_silent", (
            "The client sent nothing after %s, though it waits for an answer since %s: its request "
            "never left it, or the client's host was late.") % (
            clock(case.attempts[-1].time), clock(asked))
    if asked is not None:
        request = found[0]
        again = [a for a in request.attempts if a.time > request.answered_at]
        if again:
            return "answer_refused", (
                "The answer went over the client's link at %s, and the client sent its request "
                "again at %s: its TCP did not take the answer. `nstat -az TcpExtPAWSEstab "
                "TcpInCsumErrors` there may tell why.") % (
                clock(request.answered_at), clock(again[0].time))
        return "client_late", (
            "Not the network: the request went over the client's link at %s, and its answer %.1f "
            "ms after it; the load, which counts from %s to %s, was late itself.") % (
            clock(request.first.time), request.waited * 1e3, clock(asked), clock(time))
    if case.is_asked:
        return "nothing_wrong", (
            "Nothing is wrong with it as far as the rings go back: each packet was answered, the "
            "last at %s.") % clock(case.attempts[-1].time)
    return "not_known", (
        "Not known: each packet was answered, the last at %s, and the load says \"%s\".") % (
        clock(case.attempts[-1].time), case.report["what"])


def guess(data):
    """(kind, words)."""
    case = Case(data)
    attempt, answer = first_reset(case)
    request = reported_request(case)
    if attempt and answer["time"] <= case.report["time"] + RECENT:
        return reset(case, attempt, answer)
    if case.report["what"] in ("closed", "reset", ASKED):
        ended = closed(case)
        if ended:
            return ended
    if request:
        return unanswered(case, request)
    return nothing_wrong(case)


def event_at(data):
    """When it went wrong; None: it did not, as far as is known."""
    case = Case(data)
    _, answer = first_reset(case)
    request = reported_request(case)
    return answer["time"] if answer else request.first.time if request else None
