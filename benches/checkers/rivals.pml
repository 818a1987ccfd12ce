/* The system paxos/competing_proposers: 793,415 states. Of three processes, 0 proposes 1 and then 3, and 1 proposes 2.
   A ballot is 2 * round + owner, a vote is 4 * ballot + value, and 0 is none. A process handles a message to itself in
   the step that sends it. A message that would be ignored stays in flight. */
byte promised[3], vote[3], decided[3], asked[2];
/* The proposals: the owner's vote while it prepares, and then the ballot's value and voters. */
byte ballot[2], own[2], value[2], voters[2];
/* The messages in flight, by ballot: sets of receivers or senders as bits, and for each sender 1 + its vote. */
byte prepare[6], accept[6], offered[6], accepted[6], promise[18];
/* The number of decisions in flight, by sender and receiver. */
byte decision[6];
hidden byte best;

#define IN(s, p) (s >> p & 1)
#define OTHERS(p) (7 ^ 1 << p)
#define PROMISE(b, p) promise[(b - 2) * 3 + p]
#define AGREES(p, v) (!decided[p] || decided[p] == v)

inline decide(p, v) {
  assert(AGREES(0, v) && AGREES(1, v) && AGREES(2, v) && asked[(v + 1) % 2] > v / 3);
  decided[p] = v
}
inline propose(p) {
  asked[p]++; ballot[p] = (promised[p] / 2 + 1) * 2 + p; promised[p] = ballot[p];
  own[p] = vote[p]; value[p] = 0; voters[p] = 0; prepare[ballot[p] - 2] = OTHERS(p)
}
inline on_prepare(b, p) { prepare[b - 2] = prepare[b - 2] ^ 1 << p; promised[p] = b; PROMISE(b, p) = 1 + vote[p] }
inline on_promise(b, p, q) {
  best = (PROMISE(b, q) - 1 > own[p] -> PROMISE(b, q) - 1 : own[p]); PROMISE(b, q) = 0; own[p] = 0;
  value[p] = (best -> best % 4 : 2 * asked[p] - 1 + p); accept[b - 2] = OTHERS(p); offered[b - 2] = value[p];
  if :: b >= promised[p] -> vote[p] = 4 * b + value[p]; voters[p] = 1 << p :: else fi
}
inline on_accept(b, p) {
  promised[p] = b; vote[p] = 4 * b + offered[b - 2]; accepted[b - 2] = accepted[b - 2] | 1 << p;
  accept[b - 2] = accept[b - 2] ^ 1 << p; offered[b - 2] = (accept[b - 2] -> offered[b - 2] : 0)
}
inline on_accepted(b, p, q) {
  accepted[b - 2] = accepted[b - 2] ^ 1 << q;
  if
  :: voters[p] -> decide(p, value[p]); decision[3 * p + 1 - p]++; decision[3 * p + 2]++;
     ballot[p] = 0; value[p] = 0; voters[p] = 0
  :: else -> voters[p] = 1 << q
  fi
}

/* The messages of ballot b, between its owner p and process q. */
#define BETWEEN(b, p, q) \
  :: d_step { IN(prepare[b - 2], q) && b > promised[q] -> on_prepare(b, q) } \
  :: d_step { PROMISE(b, q) && ballot[p] == b && !value[p] -> on_promise(b, p, q) } \
  :: d_step { IN(accept[b - 2], q) && b >= promised[q] -> on_accept(b, q) } \
  :: d_step { IN(accepted[b - 2], q) && ballot[p] == b -> on_accepted(b, p, q) }
#define PEER(p, q, a, b, c) BETWEEN(a, p, q) BETWEEN(b, p, q) BETWEEN(c, p, q) \
  :: d_step { decision[3 * p + q] && !decided[q] -> decision[3 * p + q]--; decide(q, decided[p]) }

active proctype all() {
end: do
  :: d_step { asked[0] < 2 -> propose(0) }
  :: d_step { asked[1] < 1 -> propose(1) }
  PEER(0, 1, 2, 4, 6) PEER(0, 2, 2, 4, 6) PEER(1, 0, 3, 5, 7) PEER(1, 2, 3, 5, 7)
  od
}
