//! The step assertions of the soak systems. They repeat each step without the application, to see all its outputs.

use super::application::{Part, Process};
use crate::Payload;
use stateright::actor::Id;
use std::time::Duration;
use synod::broadcast::Broadcast;
use synod::broadcast::durable_causal::{
    BATCH, BYTES, Body, DurableCausal, Error, INTERVAL, Indication, Log, Message, Request, Snapshot, State, lacking,
};
use synod::size;
use synod::stack::Part as Owner;
use synod::step::{self, Change, Effects, Input, InputOf};
use synod::system::LocalStep;
use synod::time::vector::VectorClock;

/// What a probe adds to its number of parts.
const PROBE: usize = 1 << 31;
/// A probe is answered with at most this many bytes, and otherwise with an offer.
const SMALL: u64 = 1 << 10;
/// A message of this size postpones the next probe.
const LARGE: u64 = 64 << 10;

type Actor = DurableCausal<Payload, Part>;

/// The settings of a process. Each update has weight 1.
#[derive(Clone, Copy)]
pub struct Settings {
    pub period: u64,
    /// The most updates in a message, unless it is the default.
    pub batch: Option<u64>,
}

impl Settings {
    pub fn actor(self, processes: usize) -> Actor {
        let actor = DurableCausal::new(processes).period(self.period);
        if let Some(batch) = self.batch { actor.weighing(|_| 1, batch) } else { actor }
    }
}

struct Step<'a> {
    settings: Settings,
    before: &'a State<Payload, Part>,
    after: State<Payload, Part>,
    effects: Effects<Actor>,
}

pub fn check(local: &LocalStep<'_, Process>, settings: Settings) {
    let (id, Some(before)) = (local.process(), local.before().map(|state| &state.below)) else { return };
    let processes = before.peers.len() + 1;
    let run = |actor: &Actor, input: InputOf<Actor>| {
        let (after, effects) = step::react(actor, id, processes, before, input).expect("the actor keeps its contract");
        Step { settings, before, after: after.unwrap_or_else(|| before.clone()), effects }
    };
    let actor = settings.actor(processes);
    let refuses = |actor: &Actor, input, error| {
        let Step { after, effects, .. } = run(actor, input);
        after == *before && effects.sent.is_empty() && effects.indications == [Indication::Error(error)]
    };
    if let Some((from, message)) = local.message() {
        let step = run(&actor, Input::Wire { from, message: message.clone() });
        step.check_message(from, message);
        step.check_log();
        let foreign = Input::Wire { from, message: Message { format: 1, ..message.clone() } };
        assert!(refuses(&actor, foreign, Error::PeerFormat(from, 1)), "a message in another format must be refused");
    } else if let Some(&Broadcast(payload)) = local.request() {
        let request = || Input::Request(Request::Broadcast(payload));
        let step = run(&actor, request());
        assert!(step.effects.sent.iter().map(|(to, _)| to).eq(before.peers.keys()), "an update must go to all peers");
        step.check_log();
        assert!(refuses(&actor.clone().format(1), request(), Error::LogFormat(0)), "a foreign log must be refused");
        assert!(refuses(&actor.weighing(|_| 3, 2), request(), Error::TooHeavy(3)), "a heavy update must be refused");
    } else if let Some(Owner::Layer(snapshot)) = local.timeout() {
        run(&actor, Input::Request(Request::Snapshot(snapshot.clone()))).check_snapshot(snapshot);
        let mut future = Snapshot { version: before.log.version.clone(), ..snapshot.clone() };
        future.version.tick(id);
        let request = Input::Request(Request::Snapshot(future));
        assert!(refuses(&actor, request, Error::UnknownVersion), "a snapshot of undelivered updates must be refused");
    } else {
        run(&actor, Input::Timeout(())).check_interval();
    }
}

fn covered(log: &Log<Payload, Part>) -> VectorClock {
    let mut covered = VectorClock::default();
    log.snapshots.iter().for_each(|snapshot| covered.merge(&snapshot.version));
    covered
}

impl Step<'_> {
    fn timer(&self) -> Option<Duration> {
        self.effects
            .changes
            .iter()
            .find_map(|it| if let Change::SetTimer((), range) = it { Some(range.start) } else { None })
    }

    fn bodies(&self) -> Vec<&Body<Payload, Part>> {
        self.effects.sent.iter().map(|(_, message)| &message.body).collect()
    }

    /// Returns the number of parts that have arrived from a peer before the step, and after it.
    fn arrived(&self, peer: Id) -> [usize; 2] {
        [self.before, &self.after].map(|state| state.peers[&peer].arriving.as_ref().map_or(0, |it| it.parts.len()))
    }

    fn check_log(&self) {
        let (before, after, indications) = (&self.before.log, &self.after.log, &self.effects.indications);
        assert_eq!(self.effects.saved.is_some(), before != after, "exactly a changed log must be saved");
        let wants = indications.contains(&Indication::SnapshotWanted(after.version.clone()));
        if let Some(Indication::Merge(snapshot)) = indications.first() {
            assert!(snapshot.version.at_most(&after.forgotten), "a snapshot must replace the updates that it covers");
            return assert_eq!(wants, after.snapshots.len() > 1, "two snapshots must be replaced by one");
        }
        let delivered = after.version.events() - before.version.events();
        assert_eq!(indications.is_empty(), delivered == 0, "only a delivery must be indicated");
        let parts: usize = after.snapshots.iter().map(|snapshot| snapshot.parts.len() - 1).sum();
        let period = self.settings.period.max(self.settings.batch.unwrap_or(BATCH) * parts as u64);
        let uncovered = self.before.uncovered + delivered;
        assert_eq!(wants, delivered > 0 && uncovered >= period, "a snapshot must wait until the log outweighs it");
        assert_eq!(self.after.uncovered, if wants { 0 } else { uncovered }, "each delivery must count for a snapshot");
    }

    fn check_snapshot(&self, snapshot: &Snapshot<Part>) {
        let (before, after) = (&self.before.log, &self.after.log);
        let is_new = !before.snapshots.iter().any(|kept| snapshot.version.at_most(&kept.version));
        assert_eq!((before != after, self.effects.saved.is_some()), (is_new, is_new), "a new snapshot must be saved");
        assert!(!is_new || covered(before).at_most(&after.forgotten), "the log must reach back only one snapshot");
    }

    fn check_interval(&self) {
        let State { log, peers, .. } = &self.after;
        assert_eq!((self.timer(), self.effects.sent.len()), (Some(INTERVAL), peers.len()), "all peers must be probed");
        let mut known = log.version.clone();
        for (to, probe) in &self.effects.sent {
            known.merge(&peers[to].version);
            let Body::Ask(Some((of, parts))) = &probe.body else { panic!("an interval must send only probes") };
            let arriving = peers[to].arriving.as_ref();
            assert_eq!(*parts, PROBE + self.arrived(*to)[1], "a probe must say how many parts have arrived");
            let is_useful =
                |it: &Snapshot<Part>| it.version == *of && !of.at_most(&log.version) && !it.parts.is_empty();
            assert!(arriving.is_none_or(is_useful), "an obsolete transfer, and an accepted offer, must end at a probe");
        }
        let missing = known.events() - log.version.events();
        let expected = Vec::from_iter((missing > 0).then_some(Indication::Lacking(missing)));
        assert_eq!(self.effects.indications, expected, "missing updates must be reported");
    }

    fn check_message(&self, from: Id, message: &Message<Payload, Part>) {
        let (before, after) = (self.before, &self.after);
        let peer = &after.peers[&from].version;
        assert!(message.version.at_most(peer), "a process must remember what its peers have");
        let bytes = size::of(&message.body);
        let pause = (bytes >= LARGE).then(|| INTERVAL + Duration::from_millis(bytes.min(BYTES as u64) / 512));
        assert_eq!(self.timer(), pause, "only a large message must postpone the next probe");
        let asks = self.bodies().iter().any(|body| matches!(body, Body::Ask(_)));
        let awaits =
            !before.peers[&from].version.at_most(&before.log.version) && before.log.version == after.log.version;
        let must_ask = !peer.at_most(&after.log.version) && !awaits;
        match &message.body {
            Body::Part { of, number: number @ PROBE.., .. } => return self.check_offer(from, of, number - PROBE, asks),
            Body::Part { of, number, count, part } => {
                let continues = self.check_part(from, of, (*number, *count), size::of(part) >= LARGE);
                return assert_eq!(asks, continues || must_ask, "a process must ask for the next part");
            }
            Body::Ask(arrived) => self.check_request(from, arrived.clone().unwrap_or_default()),
            Body::New(_) => {
                let mut next = before.log.version.clone();
                next.tick(from);
                let is_next = message.version.at_most(&next) && message.version.get(from) == next.get(from);
                assert_eq!(after.log.version == next, is_next, "an update must be delivered when its causes are");
            }
            Body::Updates(_) => {}
        }
        assert_eq!(asks, must_ask, "a process that is behind must ask once");
    }

    fn check_request(&self, from: Id, (begun, asked): (VectorClock, usize)) {
        let State { log, peers, .. } = &self.after;
        let mut forgotten = peers.values().fold(covered(log), |all, peer| all.meet(&peer.version));
        forgotten.merge(&self.before.log.forgotten);
        assert_eq!(log.forgotten, forgotten, "exactly the covered updates that all peers have must be discarded");
        let (has, leaving) = (&peers[&from].version, peers[&from].leaving.as_ref());
        assert!(
            leaving.is_none_or(|it| !it.version.at_most(has)),
            "a transfer must end when the peer has the snapshot"
        );
        let response = self.bodies().into_iter().find(|body| !matches!(body, Body::Ask(_)));
        let expected = if log.forgotten.at_most(has) {
            let updates = Vec::from_iter(lacking(log, has.clone()).cloned());
            assert!(updates.is_sorted_by_key(|update| update.depth), "updates must be sent in causal order");
            let count = updates.len().min(self.settings.batch.unwrap_or(BATCH) as usize);
            let is_small = count == updates.len() && updates.iter().map(size::of).sum::<u64>() <= SMALL;
            updates.first().map(|first| {
                let mut of = has.clone();
                of.tick(first.sender);
                let offer = Body::Part { of, number: asked, count: 0, part: None };
                if asked < PROBE || is_small { Body::Updates(updates[..count].to_vec()) } else { offer }
            })
        } else {
            let Snapshot { version, parts } = leaving.expect("a peer that lacks discarded updates must get a snapshot");
            let next = if begun == *version { asked % PROBE } else { 0 };
            let number = if asked >= PROBE && size::of(&parts.get(next)) > SMALL { asked } else { next };
            Some(Body::Part { of: version.clone(), number, count: parts.len(), part: parts.get(number).cloned() })
        };
        assert_eq!(response, expected.as_ref(), "a peer must get what it lacks next, or an offer if it only probes");
    }

    fn check_offer(&self, from: Id, of: &VectorClock, parts: usize, asks: bool) {
        let is_accepted = |state: &State<Payload, Part>| {
            state.peers[&from].arriving.iter().flat_map(|it| it.version.iter()).any(|(_, count)| count == u64::MAX)
        };
        let is_current = self.arrived(from)[0] == parts && !is_accepted(self.before);
        assert_eq!(asks, is_current && !of.at_most(&self.after.log.version), "only a current offer must be accepted");
        assert!(!asks || is_accepted(&self.after), "an offer must be accepted only once");
    }

    /// Returns `true` if the transfer must continue with a request.
    fn check_part(&self, from: Id, of: &VectorClock, (number, count): (usize, usize), is_large: bool) -> bool {
        if of.at_most(&self.before.log.version) {
            assert!(self.arrived(from)[1] <= self.arrived(from)[0], "an obsolete part must be dropped");
            return false;
        }
        let counts = |version: &VectorClock| Vec::from_iter(version.iter().filter(|(_, n)| (1..u64::MAX).contains(n)));
        let begun = self.before.peers[&from].arriving.as_ref().filter(|it| counts(&it.version) == counts(of));
        let earlier = begun.map_or(0, |snapshot| snapshot.parts.len());
        let now = earlier + usize::from(number == earlier);
        assert_eq!(of.at_most(&self.after.log.version), now == count, "a complete snapshot must be installed");
        assert_eq!(self.arrived(from)[1], now % count, "a part must join only its own snapshot, and in order");
        let has_other = self.before.peers.keys().any(|peer| *peer != from && self.arrived(*peer)[0] > 0);
        number == earlier && now < count && !(number == 0 && is_large && has_other)
    }
}
