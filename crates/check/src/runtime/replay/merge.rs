//! Merges the recordings of all nodes into one run.
//!
//! The merge trusts no clock. Each received message carries its sender, the sender's incarnation and a sequence number,
//! which determine the causal order of steps on different nodes. The merge picks one order in which no message is
//! received before it is sent; the processes cannot distinguish such orders.
//!
//! A batch takes effect when it is committed. A recording may not show whether the last batch before a crash was
//! committed. The merge then assumes that it was: its undelivered messages count as lost in the crash, and if the batch
//! saved anything, the node's next start shows the actual outcome. A recording node sends nothing before its step is
//! durable, so a message from a step that a crash undid indicates a bug.

use super::error::Place;
use super::history::{Act, History, LastBatch, Past};
use crate::event::Module;
use crate::runtime::one_line::OneLine;
use crate::step::Input;
use crate::system::{Action, CrashKind, Envelope, Local, Step};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// The recordings of all nodes, merged into one run of a [`System`](crate::system::System).
///
/// The system must have an unordered network with unlimited loss and duplication, and must allow `crashes`
/// crash-recoveries. Each process's script must issue its `requests` in order, at any time.
#[derive(Debug)]
pub struct Merged<A: Module> {
    /// The steps after all processes have started. The system may have no step for a delivery that changes nothing.
    pub steps: Vec<Action<A>>,
    /// The location of each step in the recordings.
    pub places: Vec<Place>,
    /// For each step that receives a message, the origin of the message.
    pub origins: Vec<Option<Origin>>,
    /// The requests to each process.
    pub requests: Vec<Vec<A::Request>>,
    /// The number of crashes, including clean shutdowns before a restart.
    pub crashes: usize,
}

/// The origin of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The index of the step that sent the message, or `None` if it was sent at the sender's first start.
    pub step: Option<usize>,
    /// The index of the message among those sent in that step.
    pub place: usize,
}

impl<A: Module> Merged<A> {
    /// Returns the run truncated to its first `steps` steps.
    pub fn first(mut self, steps: usize) -> Self {
        self.steps.truncate(steps);
        self.places.truncate(steps);
        self.origins.truncate(steps);
        self.crashes = self.steps.iter().filter(|step| matches!(step, Step::Crash(..))).count();
        for (process, requests) in self.requests.iter_mut().enumerate() {
            let asks = |step: &&Action<A>| match step {
                Step::Act { process: of, local, .. } => {
                    usize::from(*of) == process && matches!(**local, Local::Request(_))
                }
                _ => false,
            };
            requests.truncate(self.steps.iter().filter(asks).count());
        }
        self
    }
}

/// The reason why recordings cannot be merged.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unmerged {
    /// Some recordings of the run are missing. The existing ones are valid.
    Incomplete(String),
    /// A message was received that was never sent, was sent only later, or was sent in a step that a crash undid.
    Impossible {
        /// The location at which the message is received.
        place: Place,
        /// The reason.
        reason: String,
    },
}

impl fmt::Display for Unmerged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unmerged::Incomplete(missing) => f.write_str(missing),
            Unmerged::Impossible { place, reason } => write!(f, "{place}: {}", OneLine(reason)),
        }
    }
}

impl std::error::Error for Unmerged {}

/// Merges the histories of all nodes of a cluster into one run, in which no message is received before it is sent.
///
/// # Errors
///
/// Returns [`Unmerged`] if a recording is missing, or if no valid order of the steps exists.
pub fn merge<A: Module>(histories: &[History<A>]) -> Result<Merged<A>, Unmerged> {
    complete(histories)?;
    let happened = Happened::find(histories)?;
    let mut merge = Merge {
        steps: Vec::new(),
        places: Vec::new(),
        origins: Vec::new(),
        requests: vec![Vec::new(); histories.len()],
        crashes: 0,
        sent: BTreeMap::new(),
        queues: histories.iter().map(|history| happened.queue(history)).collect(),
    };
    while merge.advance() {}
    match merge.queues.iter().find_map(|queue| queue.acts.get(queue.next)) {
        Some((_, act)) => {
            Err(impossible(act, "in every order, this message is received before it is sent".to_string()))
        }
        None => {
            let Merge { steps, places, origins, requests, crashes, .. } = merge;
            Ok(Merged { steps, places, origins, requests, crashes })
        }
    }
}

/// The maximum number of nodes with missing recordings that are listed by ID. Above it, only their count is shown.
const NAMED: usize = 8;

/// Checks that every node has a recording, from its first start.
fn complete<A: Module>(histories: &[History<A>]) -> Result<(), Unmerged> {
    let incomplete = |text: String| Err(Unmerged::Incomplete(text));
    let mut lives = histories.iter().flat_map(|history| &history.lives);
    let Some(processes) = lives.next().map(|past| past.processes) else {
        return incomplete("the recordings are empty".to_string());
    };
    if lives.any(|past| past.processes != processes)
        || histories.iter().flat_map(|h| &h.lives).any(|past| past.admitted)
    {
        return incomplete("processes were added".to_string());
    }
    let missing: Vec<_> = (0..processes).filter(|id| histories.iter().all(|history| history.node != *id)).collect();
    match missing.as_slice() {
        [] => {}
        [one] => return incomplete(format!("the recording of node {one} is missing ({processes} nodes in total)")),
        many if many.len() > NAMED => {
            return incomplete(format!("the recordings of {} of {processes} nodes are missing", many.len()));
        }
        several => {
            let several: Vec<_> = several.iter().map(usize::to_string).collect();
            let several = several.join(" and ");
            return incomplete(format!("the recordings of nodes {several} are missing ({processes} nodes in total)"));
        }
    }
    for history in histories {
        let node = history.node;
        if !history.whole || history.lives.first().is_none_or(|past| !past.fresh) {
            return incomplete(format!("the beginning of the recording of node {node} is missing"));
        }
        let skips = |pair: &[Past<A>]| !pair[1].fresh && pair[0].incarnation + 1 != pair[1].incarnation;
        if let Some(pair) = history.lives.windows(2).find(|pair| skips(pair)) {
            return incomplete(format!(
                "the recording of node {node} has a gap before incarnation {}",
                pair[1].incarnation
            ));
        }
    }
    Ok(())
}

/// Identifies a message: its sender, the sender's incarnation, and the sequence number within it.
type Name = (usize, u64, u64);

/// The number of batches that took effect, by node and incarnation.
struct Happened(BTreeMap<(usize, u64), u64>);

impl Happened {
    fn find<A: Module>(histories: &[History<A>]) -> Result<Self, Unmerged> {
        let mut sent = BTreeMap::new();
        for (history, past, act) in acts(histories) {
            for (number, (to, message)) in (act.number..).zip(&act.sent) {
                sent.insert((history.node, past.incarnation, number), (*to, message, act.batch));
            }
        }
        // For each incarnation, the last batch from which a message was received, and the receiving step.
        let mut got = BTreeMap::<(usize, u64), (u64, &Act<A>)>::new();
        for (history, _, act) in acts(histories) {
            let Some((name, message)) = received(act) else { continue };
            let (from, incarnation, number) = name;
            let who = format!("message {number} from incarnation {incarnation} of node {from}");
            let lived = |past: &Past<A>| past.incarnation == incarnation;
            match sent.get(&name) {
                None if !histories.iter().any(|h| h.node == from && h.lives.iter().any(lived)) => {
                    return Err(Unmerged::Incomplete(format!("incarnation {incarnation} of node {from} is missing")));
                }
                None => return Err(impossible(act, format!("{who} is received, but was never recorded as sent"))),
                Some((to, said, _)) if usize::from(*to) != history.node || *said != message => {
                    return Err(impossible(
                        act,
                        format!("{who} is received, but the sender recorded {said:?} to {to}"),
                    ));
                }
                Some((_, _, batch)) => {
                    let latest = got.entry((from, incarnation)).or_insert((*batch, act));
                    if latest.0 < *batch {
                        *latest = (*batch, act);
                    }
                }
            }
        }
        let mut happened = BTreeMap::new();
        for history in histories {
            for past in &history.lives {
                let key = (history.node, past.incarnation);
                happened.insert(key, batches(past, got.get(&key))?);
            }
        }
        Ok(Happened(happened))
    }

    /// Returns a node's steps that took effect. An incarnation whose start did not is skipped: the node stayed down.
    fn queue<'h, A: Module>(&self, history: &'h History<A>) -> Queue<'h, A> {
        let in_life = |past: &'h Past<A>| {
            let batches = self.0[&(history.node, past.incarnation)];
            past.acts.iter().filter(move |act| act.batch < batches).map(move |act| (past.incarnation, act))
        };
        let acts = history.lives.iter().flat_map(in_life).collect();
        Queue { node: history.node, acts, next: 0, started: false }
    }
}

/// Returns how many of an incarnation's batches took effect, given the last one from which a message was received.
fn batches<A: Module>(past: &Past<A>, got: Option<&(u64, &Act<A>)>) -> Result<u64, Unmerged> {
    let certain = match past.last {
        LastBatch::Durable | LastBatch::Open => past.released + 1,
        LastBatch::Lost => past.released,
    };
    match got {
        Some((batch, act)) if *batch >= certain => {
            let reason = format!("incarnation {} sent this message before its step was durable", past.incarnation);
            Err(impossible(act, reason))
        }
        _ => Ok(certain),
    }
}

fn acts<A: Module>(histories: &[History<A>]) -> impl Iterator<Item = (&History<A>, &Past<A>, &Act<A>)> {
    histories.iter().flat_map(|history| {
        history.lives.iter().flat_map(move |past| past.acts.iter().map(move |act| (history, past, act)))
    })
}

/// The message that a step received.
fn received<A: Module>(act: &Act<A>) -> Option<(Name, &A::Wire)> {
    match (&act.input, act.origin) {
        (Some(Input::Wire { from, message }), Some((incarnation, number))) => {
            Some(((usize::from(*from), incarnation, number), message))
        }
        _ => None,
    }
}

fn impossible<A: Module>(act: &Act<A>, reason: String) -> Unmerged {
    Unmerged::Impossible { place: act.place.clone(), reason }
}

struct Merge<'h, A: Module> {
    steps: Vec<Action<A>>,
    places: Vec<Place>,
    origins: Vec<Option<Origin>>,
    requests: Vec<Vec<A::Request>>,
    crashes: usize,
    /// The messages sent so far.
    sent: BTreeMap<Name, Origin>,
    queues: Vec<Queue<'h, A>>,
}

/// A node's steps, and how many of them are merged.
struct Queue<'h, A: Module> {
    node: usize,
    acts: Vec<(u64, &'h Act<A>)>,
    next: usize,
    started: bool,
}

impl<A: Module> Merge<'_, A> {
    /// Takes one step of each node that is not blocked, so that nodes keep pace. Returns whether any advanced.
    fn advance(&mut self) -> bool {
        let mut went_on = false;
        for place in 0..self.queues.len() {
            let Queue { node, next, started, ref acts } = self.queues[place];
            let Some((incarnation, act)) = acts.get(next).copied().filter(|(_, act)| !self.waits(act)) else {
                continue;
            };
            self.take(place, act);
            let step = started.then(|| self.steps.len() - 1);
            let sent = (act.number..).zip(0..act.sent.len());
            self.sent.extend(sent.map(|(number, place)| ((node, incarnation, number), Origin { step, place })));
            self.queues[place].next += 1;
            went_on = true;
        }
        went_on
    }

    /// Returns whether `act` receives a message that has not been sent yet.
    fn waits(&self, act: &Act<A>) -> bool {
        received(act).is_some_and(|(name, _)| !self.sent.contains_key(&name))
    }

    fn take(&mut self, place: usize, act: &Act<A>) {
        let node = self.queues[place].node;
        let process = Id::from(node);
        let local = |local| Step::Act { process, local: Arc::new(local), death: None };
        let step = match &act.input {
            // All processes start before the first step.
            None if !std::mem::replace(&mut self.queues[place].started, true) => return,
            None => {
                self.crashes += 1;
                self.push(Step::Crash(process, CrashKind::Recovery), act);
                local(Local::Recover)
            }
            Some(Input::Request(request)) => {
                self.requests[node].push(request.clone());
                local(Local::Request(request.clone()))
            }
            Some(Input::Wire { from, message }) => {
                let envelope = Arc::new(Envelope { from: *from, to: process, message: message.clone() });
                Step::Deliver { envelope, kept: false, death: None }
            }
            Some(Input::Timeout(timer)) => local(Local::Timeout(timer.clone())),
            Some(Input::Random(value)) => local(Local::Random(act.key.clone().unwrap_or_default(), value.clone())),
        };
        self.push(step, act);
    }

    fn push(&mut self, step: Action<A>, act: &Act<A>) {
        self.steps.push(step);
        self.places.push(act.place.clone());
        self.origins.push(received(act).and_then(|(name, _)| self.sent.get(&name).copied()));
    }
}
