------------------------------- MODULE Raft -------------------------------
(* Raft: elections with pre-vote, log replication, snapshots, membership changes by joint consensus, check-quorum,
   ReadIndex, and crash-recovery, also of a leader that sends entries before it saves them. This is the specification
   of consensus::raft.

   Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014); Ongaro's dissertation
   (2014) for pre-vote (9.6), check-quorum (6.2), ReadIndex (6.4) and early sends (10.2.1).

   A leader's messages about its log are split into their components: single entries, each with the preceding
   position; the snapshot that replaces compacted entries; and commit indices. A message with several entries
   corresponds to several of these. A follower may receive any consecutive entries, with any commit index that was
   sent. When a leader sends what, and to which follower, is left open. The specification therefore does not cover
   how a leader finds where a follower's log matches its own, or when a future voter has caught up, and a rejection
   of entries carries no information.

   A response stays true for the rest of its term, so no server counts responses: a fact holds once a quorum has
   stated it. A statement about an index also covers all earlier indices. *)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,           \* processes are 0 .. N-1
  Voters,      \* those of them who vote, until a log says otherwise
  Patience,    \* Patience[p]: how often p loses patience with its leader
  MaxCrashes,  \* how many crashes there are in all
  Compacting,  \* who takes snapshots
  Script,      \* Script[p]: what the application of p asks for, in this order: a command, other voters, or
               \* neither, which is a read
  Readers,     \* the servers that accept reads
  CheckQuorum, \* whether a leader steps down when it loses contact with a quorum
  SendsEarly,  \* whether a leader sends its new entries before they are durable
  Joint,       \* whether the voters are exchanged by a joint configuration: TRUE
  Piecemeal,   \* whether leaders say single parts of their logs. Who says all at once makes no less possible
  None         \* no process, no command, no voters

VARIABLES
  term, vote, log,  \* what is durable,
  snapshot,         \* with what stands for the entries of the log that are forgotten
  role,             \* role[p]: "follower", "precandidate", "candidate" or "leader"
  leader,           \* leader[p]: whom p trusts to lead its term
  commit,           \* commit[p]: p knows that its log is committed up to here
  waiting,          \* waiting[p]: what p was asked for and has not seen applied
  reading,          \* reading[p]: the incarnation of p, and the serial numbers of its last and its last served read
  round,            \* round[p]: the number of leader p's last ReadIndex round, and its reads while it is in flight
  msgs,             \* msgs[t]: all messages of type t ever sent. Each may arrive late, again and again, or never
  asked,            \* asked[p]: how many requests p has taken from its script
  timeouts,         \* timeouts[p]: how often p has lost patience
  crashes           \* how many crashes there have been

vars == <<term, vote, log, snapshot, role, leader, commit, waiting, reading, round, msgs, asked, timeouts, crashes>>

Process == 0 .. N-1

Types ==
  {"prevote", "prevotegranted", "requestvote", "votegranted", "timeoutnow",  \* elections
   "entry", "snapshot", "commit", "appended", "propose",                     \* the log
   "read", "confirm", "confirmed", "mayread"}                                \* ReadIndex

Min(I) == CHOOSE i \in I : \A j \in I : i <= j
Max(I) == CHOOSE i \in I : \A j \in I : j <= i

\* A set of numbers as a sorted sequence.
Ascending(I) == [n \in 1 .. Cardinality(I) |-> CHOOSE i \in I : Cardinality({j \in I : j <= i}) = n]

-----------------------------------------------------------------------------
(* Logs and configurations *)

\* What is left of an entry that is forgotten. Of the last one the term is kept, too.
Forgotten == [term |-> 0, command |-> None, voters |-> None]

\* A place in a log: the term and the index of an entry.
Position(l, i) == [term |-> IF i = 0 THEN 0 ELSE l[i].term, index |-> i]
Last(l)        == Position(l, Len(l))

UpToDate(candidate, last) ==
  \/ candidate.term > last.term
  \/ candidate.term = last.term /\ candidate.index >= last.index

\* A configuration is the set of those who vote; a joint one has two of them, the old one and the new one. Whatever is
\* decided takes a majority of each.
IsQuorum(S, configuration) ==
  \A i \in DOMAIN configuration : 2 * Cardinality(S \cap configuration[i]) > Cardinality(configuration[i])

IsJoint(configuration)    == Len(configuration) = 2
Electorate(configuration) == UNION {configuration[i] : i \in DOMAIN configuration}

\* The configuration of one set of voters, and the two steps of a change to them.
Simple(V)                 == <<V>>
Jointly(configuration, V) == Append(configuration, V)
Final(joint)              == <<joint[2]>>

\* The last configuration in a log is in force, committed or not; if there is none, that of the snapshot before it.
Configured(l)       == {0} \cup {i \in DOMAIN l : l[i].voters # None}
At(l, i, s)         == IF i = 0 THEN s.configuration ELSE l[i].voters
Configuration(l, s) == At(l, Max(Configured(l)), s)

\* What entries say, and what a snapshot stands for.
Commands(l, I) == {l[i].command : i \in I} \ {None}
Applied(s)     == {s.applied[i] : i \in DOMAIN s.applied}

-----------------------------------------------------------------------------

NoRound == [number |-> 0, reads |-> {}]

Init ==
  /\ term     = [p \in Process |-> 0]
  /\ vote     = [p \in Process |-> None]
  /\ log      = [p \in Process |-> <<>>]
  /\ snapshot = [p \in Process |->
                  [last |-> [term |-> 0, index |-> 0], configuration |-> Simple(Voters), applied |-> <<>>]]
  /\ role     = [p \in Process |-> "follower"]
  /\ leader   = [p \in Process |-> None]
  /\ commit   = [p \in Process |-> 0]
  /\ waiting  = [p \in Process |-> {}]
  /\ reading  = [p \in Process |-> [incarnation |-> 1, last |-> 0, served |-> 0]]
  /\ round    = [p \in Process |-> NoRound]
  /\ msgs     = [t \in Types |-> {}]
  /\ asked    = [p \in Process |-> 0]
  /\ timeouts = [p \in Process |-> 0]
  /\ crashes  = 0

(* What a process does is a function on all that it is and says, a record. *)

Local(p) ==
  [term |-> term[p], vote |-> vote[p], log |-> log[p], snapshot |-> snapshot[p], role |-> role[p], leader |-> leader[p],
   commit |-> commit[p], waiting |-> waiting[p], reading |-> reading[p], round |-> round[p],
   sent |-> {}, surpassed |-> {}, proposed |-> {}]

\* Messages of one type are sent, and take the place of others.
Sent(M, S, surpassed) ==
  IF S = {} THEN M ELSE [M EXCEPT ![(CHOOSE m \in S : TRUE).type] = (@ \ surpassed) \cup S]

Become(p, s) ==
  /\ term'     = [term EXCEPT ![p] = s.term]
  /\ vote'     = [vote EXCEPT ![p] = s.vote]
  /\ log'      = [log EXCEPT ![p] = s.log]
  /\ snapshot' = [snapshot EXCEPT ![p] = s.snapshot]
  /\ role'     = [role EXCEPT ![p] = s.role]
  /\ leader'   = [leader EXCEPT ![p] = s.leader]
  /\ commit'   = [commit EXCEPT ![p] = s.commit]
  /\ waiting'  = [waiting EXCEPT ![p] = s.waiting]
  /\ reading'  = [reading EXCEPT ![p] = s.reading]
  /\ round'    = [round EXCEPT ![p] = IF s.role = "leader" THEN s.round ELSE NoRound]
  /\ msgs'     = Sent(Sent(msgs, s.sent, s.surpassed), s.proposed, {})

InForce(s) == Configuration(s.log, s.snapshot)

\* A later term is entered by whoever hears of it.
Entered(s, t) ==
  IF t > s.term THEN [s EXCEPT !.term = t, !.vote = None, !.role = "follower", !.leader = None] ELSE s

\* To all others who vote, about the end of the own log.
Asks(p, s, type) ==
  {[type |-> type, from |-> p, to |-> q, term |-> s.term, last |-> Last(s.log)] : q \in Electorate(InForce(s)) \ {p}}

Answer(p, s, type, q) == [type |-> type, from |-> p, to |-> q, term |-> s.term]

Proposals(p, s) ==
  {[type |-> "propose", from |-> p, to |-> s.leader, term |-> s.term, command |-> c] : c \in s.waiting}

\* A leader adds something to its log.
Appended(s, c, v) == [s EXCEPT !.log = Append(@, [term |-> s.term, command |-> c, voters |-> v])]

\* It adds commands that its log does not have; here it is at most one at a time.
AddedOne(s, C) == IF C = {} THEN s ELSE Appended(s, CHOOSE c \in C : TRUE, None)
Added(s, C)    == AddedOne(s, C \ (Commands(s.log, DOMAIN s.log) \cup Applied(s.snapshot)))

Committed(s, i) ==
  IF i > s.commit THEN [s EXCEPT !.commit = i, !.waiting = @ \ Commands(s.log, 1 .. i)] ELSE s

-----------------------------------------------------------------------------
(* Elections *)

\* Nothing happens but among processes.
Quiet == UNCHANGED <<asked, timeouts, crashes>>

\* The configurations that may decide, as far as s knows: the last one that is committed, and all after it.
Deciding(s) ==
  LET committed == Max({i \in Configured(s.log) : i <= s.commit})
  IN  {At(s.log, i, s.snapshot) : i \in {k \in Configured(s.log) : k >= committed}}

\* Whoever votes in one of them stands. It may be the only one that can win, also where the last does not name it.
Suspicious(p, s) ==
  IF \E configuration \in Deciding(s) : p \in Electorate(configuration)
  THEN [s EXCEPT !.role = "precandidate", !.sent = Asks(p, s, "prevote")] ELSE s

Timeout(p) ==
  /\ timeouts[p] < Patience[p]
  /\ timeouts' = [timeouts EXCEPT ![p] = @ + 1]
  /\ UNCHANGED <<asked, crashes>>
  /\ role[p] # "leader"
  /\ Become(p, Suspicious(p, [Local(p) EXCEPT !.leader = None]))

Resigned(s) == [s EXCEPT !.role = "follower", !.leader = None]

\* A leader's election timeout. Any message may have been lost, so it may step down unless it is a quorum by itself.
QuorumCheck(p) ==
  /\ CheckQuorum
  /\ timeouts[p] < Patience[p]
  /\ timeouts' = [timeouts EXCEPT ![p] = @ + 1]
  /\ UNCHANGED <<asked, crashes>>
  /\ role[p] = "leader"
  /\ \E isolated \in BOOLEAN :
       /\ isolated => ~IsQuorum({p}, InForce(Local(p)))
       /\ Become(p, IF isolated THEN Resigned(Local(p)) ELSE Local(p))

\* Nobody who trusts a leader would vote for another.
PreVoted(q, s, m) ==
  IF s.leader = None /\ UpToDate(m.last, Last(s.log))
  THEN [s EXCEPT !.sent = {Answer(q, s, "prevotegranted", m.from)}]
  ELSE s

\* What is of an earlier term is void.
PreVote(q, m) ==
  /\ Quiet
  /\ m.term >= term[q]
  /\ Become(q, PreVoted(q, Entered(Local(q), m.term), m))

\* Those who have granted p something in its term, and p itself.
For(p, type) == {m.from : m \in {n \in msgs[type] : n.to = p /\ n.term = term[p]}} \cup {p}

Stood(p, s) == [s EXCEPT !.role = "candidate", !.sent = Asks(p, s, "requestvote")]

\* A candidate enters a new term, and votes for itself.
Standing(p, s) == Stood(p, [s EXCEPT !.leader = None, !.term = @ + 1, !.vote = p])

Stand(p) ==
  /\ Quiet
  /\ role[p] = "precandidate"
  /\ IsQuorum(For(p, "prevotegranted"), InForce(Local(p)))
  /\ Become(p, Standing(p, Local(p)))

\* One vote in each term, and none for a log that is less up to date.
Voted(q, s, m) ==
  IF s.vote \in {None, m.from} /\ UpToDate(m.last, Last(s.log))
  THEN [s EXCEPT !.role = IF s.vote = None THEN "follower" ELSE @,
                 !.vote = m.from,
                 !.sent = {Answer(q, s, "votegranted", m.from)}]
  ELSE s

RequestVote(q, m) ==
  /\ Quiet
  /\ m.term >= term[q]
  /\ Become(q, Voted(q, Entered(Local(q), m.term), m))

\* A leader begins its term with an entry that says nothing, and with what it waits for itself.
Elected(p, s) == Added(Appended([s EXCEPT !.role = "leader", !.leader = p], None, None), s.waiting)

Lead(p) ==
  /\ Quiet
  /\ role[p] = "candidate"
  /\ IsQuorum(For(p, "votegranted"), InForce(Local(p)))
  /\ Become(p, Elected(p, Local(p)))

-----------------------------------------------------------------------------
(* Replication *)

\* What leader p has to say of its log: entries, each with what comes before it, and what stands for the others.
Entry(p, i) ==
  [type |-> "entry", from |-> p, term |-> term[p], previous |-> Position(log[p], i - 1), entry |-> log[p][i]]

Index(m) == m.previous.index + 1

Entries(p) == {Entry(p, i) : i \in snapshot[p].last.index + 1 .. Len(log[p])}

Snapshots(p) ==
  IF snapshot[p].last.index = 0 THEN {}
  ELSE {[type |-> "snapshot", from |-> p, term |-> term[p], snapshot |-> snapshot[p]]}

Commitment(p) == [type |-> "commit", from |-> p, term |-> term[p], commit |-> commit[p]]

\* All of a set, or any part of it.
Parts(S) == IF Piecemeal THEN SUBSET S ELSE {S}

Say(p) ==
  /\ Quiet
  /\ role[p] = "leader"
  /\ UNCHANGED <<term, vote, log, snapshot, role, leader, commit, waiting, reading, round>>
  /\ \E E \in Parts(Entries(p) \ msgs.entry) : \E S \in Parts(Snapshots(p) \ msgs.snapshot) :
       msgs' = [msgs EXCEPT !.entry    = @ \cup E,
                            !.snapshot = @ \cup S,
                            !.commit   = {m \in @ : m.term # term[p]} \cup {Commitment(p)}]

\* Process q hears of the leader of its term. What it waits for it proposes to a leader that it did not trust before.
Followed(q, s, p) ==
  [s EXCEPT !.role = "follower", !.leader = p,
            !.proposed = IF s.leader = p THEN {} ELSE Proposals(q, [s EXCEPT !.leader = p])]

Hearing(q, m) == Followed(q, Entered(Local(q), m.term), m.from)

\* Entries that do not go on where the log of q ends, or a part of a snapshot.
Hear(q, m) ==
  /\ Quiet
  /\ m.from # q /\ m.term >= term[q]
  /\ Become(q, Hearing(q, m))

\* Process p hears of a later term that q has entered, and of nothing else: those that never ask for votes tell a leader of an
\* earlier one. When they do is left open.
HearOfTerm(p, q) ==
  /\ Quiet
  /\ \E t \in term[p] + 1 .. term[q] : Become(p, Entered(Local(p), t))

Acknowledgements(q, t) == {m \in msgs.appended : m.from = q /\ m.term = t}

Surpassing(q, s, i, before) ==
  IF \E m \in before : m.matched >= i THEN s
  ELSE [s EXCEPT !.surpassed = before,
                 !.sent = {[type |-> "appended", from |-> q, to |-> s.leader, term |-> s.term, matched |-> i]}]

\* Process q has the leader's log up to i.
Acknowledged(q, s, i) == Surpassing(q, s, i, Acknowledgements(q, s.term))

\* Entries E of a leader in place of what s has there. Those that s has stay, with all that follow them; one of another
\* term goes, with all that follow it. What is committed is the same, and may be forgotten.
Differing(s, E) ==
  {Index(m) : m \in {m \in E : Index(m) > s.commit /\ (Index(m) > Len(s.log) \/ s.log[Index(m)].term # m.entry.term)}}

Replaced(l, E, first, last) == [i \in 1 .. last |-> IF i < first THEN l[i] ELSE (CHOOSE m \in E : Index(m) = i).entry]

Merged(s, E, differing, last) ==
  IF differing = {} THEN s ELSE [s EXCEPT !.log = Replaced(@, E, Min(differing), last)]

Fits(s, before) ==
  IF before.index <= s.commit THEN TRUE
  ELSE before.index <= Len(s.log) /\ s.log[before.index].term = before.term

\* Process q has the leader's log up to i, and hears that it is committed up to some index, at most c.
Learn(q, s, i, c) ==
  \E j \in s.commit .. Max({s.commit, IF c < i THEN c ELSE i}) : Become(q, Committed(Acknowledged(q, s, i), j))

\* Entries E are those that a leader has said. What is received of them follows one another, and begins where it fits;
\* if it may begin in several places, it makes no difference where.
Run(E, first, last) == {e \in E : Index(e) \in first .. last}

IsGapless(run, first, last) == Cardinality(run) = last + 1 - first

ReceiveRun(q, s, run, first, last, c) ==
  /\ IsGapless(run, first, last)
  /\ Learn(q, Merged(s, run, Differing(s, run), last), last, c)

ReceiveFrom(q, s, E, I, last, c) == I # {} /\ ReceiveRun(q, s, Run(E, Max(I), last), Max(I), last, c)

Receive(q, s, E, c) ==
  \E last \in {Index(e) : e \in E} :
    ReceiveFrom(q, s, E, {Index(e) : e \in {e \in E : Index(e) <= last /\ Fits(s, e.previous)}}, last, c)

\* Entries of a leader arrive at q, one or several that follow one another; m tells how far it has committed.
AppendEntries(q, m) ==
  /\ Quiet
  /\ m.from # q /\ m.term >= term[q]
  /\ Receive(q, Hearing(q, m), {e \in msgs.entry : e.term = m.term}, m.commit)

\* A sign of life arrives at q: nothing after what q has acknowledged, or has committed.
SignOfLife(q, m) ==
  /\ Quiet
  /\ m.from # q /\ m.term >= term[q]
  /\ \E i \in ({commit[q]} \cup {a.matched : a \in Acknowledgements(q, m.term)}) \ {0} :
       Learn(q, Hearing(q, m), i, m.commit)

\* Leader p has an entry of its term on a quorum; so all up to there is committed.
Has(p, i) == {m.from : m \in {n \in msgs.appended : n.to = p /\ n.term = term[p] /\ n.matched >= i}} \cup {p}

CommitByCounting(p, i) ==
  /\ Quiet
  /\ role[p] = "leader"
  /\ IsQuorum(Has(p, i), InForce(Local(p)))
  /\ Become(p, Committed(Local(p), i))

\* Figure 8 of the paper: an entry of an earlier term can be overwritten although a quorum has it.
Commit(p) ==
  \E i \in commit[p] + 1 .. Len(log[p]) :
    /\ log[p][i].term = term[p]
    /\ CommitByCounting(p, i)

Passed(p, s) == IF s.leader = p THEN Added(s, s.waiting) ELSE [s EXCEPT !.proposed = Proposals(p, s)]

Proposed(p, s, c) == IF c = None \/ s.leader = None THEN s ELSE Passed(p, [s EXCEPT !.waiting = @ \cup {c}])

IsRead(p, request) == p \in Readers /\ request.command = None /\ request.voters = None

Enqueued(p, s, request) ==
  [s EXCEPT !.reading = [@ EXCEPT !.last = IF IsRead(p, request) /\ s.leader # None THEN @ + 1 ELSE @]]

\* The application of p asks for something. A command is refused, or added to the leader's log, or passed on to it; what
\* becomes of a read and of a change of the voters is below.
Request(p) ==
  /\ asked[p] < Len(Script[p])
  /\ asked' = [asked EXCEPT ![p] = @ + 1]
  /\ UNCHANGED <<timeouts, crashes>>
  /\ LET request == Script[p][asked[p] + 1]
     IN  Become(p, Proposed(p, Enqueued(p, Local(p), request), request.command))

Taken(s, c) == IF s.role = "leader" THEN Added(s, {c}) ELSE s

Propose(p, m) ==
  /\ Quiet
  /\ m.term >= term[p]
  /\ Become(p, Taken(Entered(Local(p), m.term), m.command))

-----------------------------------------------------------------------------
(* ReadIndex. A server numbers its reads in each incarnation. What holds for a read also holds for its earlier ones. *)

LastRead(p)  == [reader |-> p, incarnation |-> reading[p].incarnation, serial |-> reading[p].last]
IsReading(p) == reading[p].served < reading[p].last

\* Server p serves those of the reads R that are its own, from its state machine.
Served(p, s, R) ==
  LET own == {r.serial : r \in {r \in R : r.reader = p /\ r.incarnation = s.reading.incarnation}}
  IN  [s EXCEPT !.reading = [@ EXCEPT !.served = Max(own \cup {s.reading.served})]]

\* A follower asks its leader for the read index.
AskToRead(p) ==
  /\ Quiet
  /\ IsReading(p) /\ leader[p] # None /\ leader[p] # p
  /\ Become(p, [Local(p) EXCEPT !.sent = {[type |-> "read", from |-> p, term |-> term[p], read |-> LastRead(p)]}])

\* The reads that wait for a round of leader p.
Unanswered(p) ==
  LET IsOpen(m) == m.term = term[p] /\ \A n \in msgs.mayread : n.term # m.term \/ n.read # m.read
  IN  {m.read : m \in {m \in msgs.read : IsOpen(m)}} \cup (IF IsReading(p) THEN {LastRead(p)} ELSE {})

\* A leader starts a round for reads that were requested before it.
StartRound(p) ==
  /\ Quiet
  /\ role[p] = "leader" /\ round[p].reads = {}
  /\ \E R \in SUBSET Unanswered(p) : LET n == round[p].number + 1 IN
       /\ R # {}
       /\ Become(p, [Local(p) EXCEPT !.round = [number |-> n, reads |-> R],
                                     !.sent  = {[type |-> "confirm", from |-> p, term |-> term[p], round |-> n]}])

\* Until it has committed an entry of its own term, a leader may not know all that is committed.
BeginRound(p) == Position(log[p], commit[p]).term = term[p] /\ StartRound(p)

Confirm(q, m) ==
  /\ Quiet
  /\ m.from # q /\ m.term >= term[q]
  /\ Become(q, [Hearing(q, m) EXCEPT !.sent = {[type |-> "confirmed", from |-> q, term |-> m.term, round |-> m.round]}])

Confirming(p) == {m.from : m \in {n \in msgs.confirmed : n.term = term[p] /\ n.round = round[p].number}} \cup {p}

\* The leader's commit index is the read index. It serves its own reads, and sends the index for the others.
AnswerRound(p) ==
  /\ Quiet
  /\ role[p] = "leader" /\ round[p].reads # {}
  /\ LET R == round[p].reads IN
     Become(p, [Served(p, Local(p), R) EXCEPT
                  !.round = [@ EXCEPT !.reads = {}],
                  !.sent  = {[type |-> "mayread", from |-> p, term |-> term[p], read |-> r, index |-> commit[p]] :
                               r \in {r \in R : r.reader # p}}])

\* A quorum was still in the leader's term after the round began, so no later leader had been elected before it.
EndRound(p) == IsQuorum(Confirming(p), InForce(Local(p))) /\ AnswerRound(p)

\* A server serves a read once it has applied its log up to the read index.
Serve(p, m) ==
  /\ Quiet
  /\ m.index <= commit[p]
  /\ Become(p, Served(p, Local(p), {m.read}))

-----------------------------------------------------------------------------
(* Snapshots *)

\* The commands of committed entries up to i, in their order.
AppliedUpTo(s, i) ==
  LET new == Ascending({k \in s.snapshot.last.index + 1 .. i : s.log[k].command # None})
  IN  s.snapshot.applied \o [n \in 1 .. Len(new) |-> s.log[new[n]].command]

\* Puts a snapshot in place of the entries that it stands for, before those that follow it in log l.
Compacted(s, new, l) ==
  [s EXCEPT !.snapshot = new,
            !.log = [i \in 1 .. (IF Len(l) > new.last.index THEN Len(l) ELSE new.last.index) |->
                       IF i > new.last.index THEN l[i]
                       ELSE IF i = new.last.index THEN [Forgotten EXCEPT !.term = new.last.term]
                       ELSE Forgotten]]

Snapshot(s) ==
  [last          |-> Position(s.log, s.commit),
   configuration |-> Configuration(SubSeq(s.log, 1, s.commit), s.snapshot),
   applied       |-> AppliedUpTo(s, s.commit)]

\* Process p forgets what is committed, but for what has come of it.
TakeSnapshot(p) ==
  /\ Quiet
  /\ p \in Compacting /\ commit[p] > snapshot[p].last.index
  /\ Become(p, Compacted(Local(p), Snapshot(Local(p)), log[p]))

\* What follows the snapshot in the log stays if it fits.
Installed(s, new) ==
  [Compacted(s, new, IF Fits(s, new.last) THEN s.log ELSE <<>>)
     EXCEPT !.commit = new.last.index, !.waiting = @ \ Applied(new)]

\* A snapshot arrives at q, of more than q has committed.
InstallSnapshot(q, m) ==
  /\ Quiet
  /\ m.from # q /\ m.term >= term[q] /\ m.snapshot.last.index > commit[q]
  /\ Become(q, Acknowledged(q, Installed(Hearing(q, m), m.snapshot), m.snapshot.last.index))

-----------------------------------------------------------------------------
(* Change of the membership *)

\* The configuration that p uses is committed.
Settled(p) == Max(Configured(log[p])) <= commit[p]

\* Some time after it was asked for other voters, a leader begins to exchange them, one change at a time.
BeginChange(p, new) ==
  /\ Quiet
  /\ role[p] = "leader"
  /\ new # None
  /\ Settled(p)
  /\ ~IsJoint(InForce(Local(p)))
  /\ Simple(new) # InForce(Local(p))
  /\ Become(p, Appended(Local(p), None, IF Joint THEN Jointly(InForce(Local(p)), new) ELSE Simple(new)))

\* When a joint configuration is committed, whoever leads then goes on to the new one.
EndChange(p) ==
  /\ Quiet
  /\ role[p] = "leader"
  /\ LET joint == InForce(Local(p))
     IN  /\ IsJoint(joint)
         /\ Settled(p)
         /\ Become(p, Appended(Local(p), None, Final(joint)))

\* A leader that does not vote any more leads until that is committed. Then it may tell another to stand at once.
StepDown(p) ==
  /\ Quiet
  /\ role[p] = "leader"
  /\ Settled(p)
  /\ LET s         == Local(p)
         others    == Electorate(InForce(s))
         tell(who) == {Answer(p, s, "timeoutnow", q) : q \in who}
     IN  /\ p \notin others
         /\ \E who \in {{}} \cup {{q} : q \in others} :
              Become(p, [Resigned(s) EXCEPT !.sent = tell(who)])

Told(q, s) == IF s.role # "leader" /\ q \in Electorate(InForce(s)) THEN Standing(q, s) ELSE s

TimeoutNow(q, m) ==
  /\ Quiet
  /\ m.term >= term[q]
  /\ Become(q, Told(q, Entered(Local(q), m.term)))

-----------------------------------------------------------------------------
(* Crashes *)

\* The volatile part of p is gone; what its snapshot stands for it knows to be committed.
\* Its log is l. Only reads depend on the incarnation, so it is not counted for other servers.
LoseVolatile(p, l) ==
  /\ crashes < MaxCrashes
  /\ crashes' = crashes + 1
  /\ LET next == IF p \in Readers THEN reading[p].incarnation + 1 ELSE reading[p].incarnation
     IN  Become(p, [Resigned(Local(p)) EXCEPT !.log = l, !.commit = snapshot[p].last.index, !.waiting = {},
                                              !.reading = [incarnation |-> next, last |-> 0, served |-> 0]])

\* A crash in the middle of a step, once that is durable, is the step and then this; before that, it is this alone.
Crash(p) == UNCHANGED <<asked, timeouts>> /\ LoseVolatile(p, log[p])

\* The request during which p dies is gone.
CrashInRequest(p) ==
  /\ asked[p] < Len(Script[p])
  /\ asked' = [asked EXCEPT ![p] = @ + 1]
  /\ UNCHANGED timeouts
  /\ LoseVolatile(p, log[p])

\* A leader crashes before its last entries are durable, and may have sent them. Its term and vote are durable, and so
\* is every entry that it has committed or inherited.
CrashBeforeSave(p) ==
  /\ SendsEarly
  /\ role[p] = "leader"
  /\ UNCHANGED <<asked, timeouts>>
  /\ \E first \in commit[p] + 1 .. Len(log[p]) :
       /\ \A i \in first .. Len(log[p]) : log[p][i].term = term[p]
       /\ LoseVolatile(p, SubSeq(log[p], 1, first - 1))

-----------------------------------------------------------------------------

NextTimeout         == \E p \in Process : Timeout(p)
NextQuorumCheck     == \E p \in Process : QuorumCheck(p)
NextPreVote         == \E m \in msgs.prevote : PreVote(m.to, m)
NextStand           == \E p \in Process : Stand(p)
NextRequestVote     == \E m \in msgs.requestvote : RequestVote(m.to, m)
NextLead            == \E p \in Process : Lead(p)
NextSay             == \E p \in Process : Say(p)
NextHear            == \E q \in Process : (\E m \in msgs.commit : Hear(q, m)) \/ (\E p \in Process : HearOfTerm(q, p))
NextAppendEntries   == \E m \in msgs.commit, q \in Process : AppendEntries(q, m)
NextSignOfLife      == \E m \in msgs.commit, q \in Process : SignOfLife(q, m)
NextCommit          == \E p \in Process : Commit(p)
NextRequest         == \E p \in Process : Request(p)
NextPropose         == \E m \in msgs.propose : Propose(m.to, m)
NextAskToRead       == \E p \in Process : AskToRead(p)
NextBeginRound      == \E p \in Process : BeginRound(p)
NextConfirm         == \E m \in msgs.confirm, q \in Process : Confirm(q, m)
NextEndRound        == \E p \in Process : EndRound(p)
NextServe           == \E m \in msgs.mayread : Serve(m.read.reader, m)
NextTakeSnapshot    == \E p \in Process : TakeSnapshot(p)
NextInstallSnapshot == \E m \in msgs.snapshot, q \in Process : InstallSnapshot(q, m)
NextBeginChange     == \E p \in Process : \E i \in 1 .. asked[p] : BeginChange(p, Script[p][i].voters)
NextEndChange       == \E p \in Process : EndChange(p)
NextStepDown        == \E p \in Process : StepDown(p)
NextTimeoutNow      == \E m \in msgs.timeoutnow : TimeoutNow(m.to, m)
NextCrash           == \E p \in Process : Crash(p)
NextCrashInRequest  == \E p \in Process : CrashInRequest(p)
NextCrashBeforeSave == \E p \in Process : CrashBeforeSave(p)

Next ==
  \/ NextTimeout
  \/ NextQuorumCheck
  \/ NextPreVote
  \/ NextStand
  \/ NextRequestVote
  \/ NextLead
  \/ NextSay
  \/ NextHear
  \/ NextAppendEntries
  \/ NextSignOfLife
  \/ NextCommit
  \/ NextRequest
  \/ NextPropose
  \/ NextAskToRead
  \/ NextBeginRound
  \/ NextConfirm
  \/ NextEndRound
  \/ NextServe
  \/ NextTakeSnapshot
  \/ NextInstallSnapshot
  \/ NextBeginChange
  \/ NextEndChange
  \/ NextStepDown
  \/ NextTimeoutNow
  \/ NextCrash
  \/ NextCrashInRequest
  \/ NextCrashBeforeSave

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* What is guaranteed, by the names of the paper *)

Leading == {p \in Process : role[p] = "leader"}

ElectionSafety ==
  /\ \A p, q \in Leading : term[p] = term[q] => p = q
  /\ \A m, n \in msgs.commit : m.term = n.term => m.from = n.from

OneVotePerTerm ==
  \A m, n \in msgs.votegranted : m.from = n.from /\ m.term = n.term => m.to = n.to

\* Whether an entry that one of the two has forgotten, or both have, is the same.
Same(p, q, i) == i <= snapshot[p].last.index \/ i <= snapshot[q].last.index \/ log[p][i] = log[q][i]

Agree(p, q, i) == i <= Len(log[p]) /\ i <= Len(log[q]) /\ \A k \in 1 .. i : Same(p, q, k)

LeaderAppendOnly ==
  \A m \in msgs.entry : LET p == m.from IN
    p \in Leading /\ term[p] = m.term =>
      Index(m) <= Len(log[p]) /\ (Index(m) <= snapshot[p].last.index \/ log[p][Index(m)] = m.entry)

LogMatching ==
  \A p, q \in Process : \A i \in 1 .. Len(log[p]) :
    i <= Len(log[q]) /\ log[p][i].term = log[q][i].term => Agree(p, q, i)

LeaderCompleteness == \A p \in Leading : \A q \in Process : term[q] <= term[p] => Agree(p, q, commit[q])

\* What has come of the log: snapshots, and the entries that follow them.
State(p) == AppliedUpTo(Local(p), commit[p])

StateMachineSafety ==
  \A p, q \in Process :
    /\ commit[p] <= commit[q] => Agree(p, q, commit[p])
    /\ \A i \in DOMAIN State(p) \cap DOMAIN State(q) : State(p)[i] = State(q)[i]

\* A quorum of the configuration there, or of a later one, has what a leader has committed.
CommittedOnQuorum ==
  \A p \in Leading : \E i \in commit[p] .. Len(log[p]) :
    IsQuorum({q \in Process : Agree(p, q, commit[p])}, Configuration(SubSeq(log[p], 1, i), snapshot[p]))

AppliedOnce == \A p \in Process : \A i, j \in DOMAIN State(p) : State(p)[i] = State(p)[j] => i = j

TypeOK ==
  \A p \in Process :
    /\ term[p] \in Nat /\ vote[p] \in Process \cup {None} /\ leader[p] \in Process \cup {None}
    /\ role[p] \in {"follower", "precandidate", "candidate", "leader"}
    /\ snapshot[p].last.index <= commit[p] /\ commit[p] <= Len(log[p])
    /\ \A i \in snapshot[p].last.index + 1 .. Len(log[p]) : i = 1 \/ log[p][i - 1].term <= log[p][i].term

-----------------------------------------------------------------------------
(* What must be violated, or the above would hold for want of anything happening *)

NobodyCommits == \A p \in Process : commit[p] = 0

NobodySucceeds == \A p \in Leading : \A i \in 1 .. commit[p] : log[p][i].term = term[p]

NobodyIsSentASnapshot == \A p \in Process \ Compacting : snapshot[p].last.index = 0

NobodyReads == \A p \in Process : reading[p].served = 0

NobodyIsRemoved == \A p \in Leading : p \in Electorate(InForce(Local(p)))

NobodyReturns ==
  \A p \in Leading : p \in Electorate(InForce(Local(p))) \/ log[p][Max(Configured(log[p]))].term = term[p]

=============================================================================
