/* The system eager/three_senders: 550,032 states. Processes 0 to 2 of four broadcast once, and any three may crash.
   A message is named by its sender. got[p], asked and dead are sets, as bits; BOX(p, m) is the set of processes whose
   copy of message m is in flight to p. A copy that would be ignored stays in flight. With DROP=1 it is
   dropped, which leaves Synod's 53,394 states. */
byte got[4], box[12], asked, dead, stops;

#define IN(s, p) (s >> p & 1)
#define BOX(p, m) box[p * 3 + m]
#define SEND(p, m, r) BOX(r, m) = (r != p && !IN(dead, r) && !(DROP && IN(got[r], m)) -> BOX(r, m) | 1 << p : BOX(r, m))

inline relay(p, m) { SEND(p, m, 0); SEND(p, m, 1); SEND(p, m, 2); SEND(p, m, 3) }
inline deliver(p, m) {
  assert(IN(asked, m) && !IN(got[p], m)); got[p] = got[p] | 1 << m; BOX(p, m) = (DROP -> 0 : BOX(p, m))
}
inline crash(p) { dead = dead | 1 << p; stops++; BOX(p, 0) = 0; BOX(p, 1) = 0; BOX(p, 2) = 0 }

/* A process relays a new message, and then delivers it or crashes. */
#define STEP(p, m, enabled, take) \
  :: d_step { enabled -> take; relay(p, m); deliver(p, m) } \
  :: d_step { stops < 3 && enabled -> take; relay(p, m); crash(p) }
#define BROADCAST(p) STEP(p, p, !IN(asked, p) && !IN(dead, p), asked = asked | 1 << p)
#define FROM(p, m, q) STEP(p, m, IN(BOX(p, m), q) && !IN(got[p], m), BOX(p, m) = BOX(p, m) ^ 1 << q)
#define RECEIVE(p, m, a, b, c) FROM(p, m, a) FROM(p, m, b) FROM(p, m, c)
#define CRASH(p) :: d_step { stops < 3 && !IN(dead, p) -> crash(p) }

active proctype all() {
end: do
  BROADCAST(0) RECEIVE(0, 1, 1, 2, 3) RECEIVE(0, 2, 1, 2, 3) CRASH(0)
  BROADCAST(1) RECEIVE(1, 0, 0, 2, 3) RECEIVE(1, 2, 0, 2, 3) CRASH(1)
  BROADCAST(2) RECEIVE(2, 0, 0, 1, 3) RECEIVE(2, 1, 0, 1, 3) CRASH(2)
  RECEIVE(3, 0, 0, 1, 2) RECEIVE(3, 1, 0, 1, 2) RECEIVE(3, 2, 0, 1, 2) CRASH(3)
  od
}
