//! Removes the retransmission layer from a run, leaving a run of the actors above it.

use std::collections::BTreeMap;
use std::sync::Arc;
use synod::event::{Data, Module};
use synod::link::Deliver;
use synod::link::perfect::{Frame, PerfectLinks, State};
use synod::runtime::replay::Merged;
use synod::step::{Input, react};
use synod::system::{Action, Envelope, EnvelopeOf, Local, LocalOf, Step};

/// Converts a run over perfect links, without restarts, into a run of the actors above the links. A message arrives
/// when the links deliver it; the links' own traffic is dropped.
pub fn above_links<L, A>(run: &Merged<L>) -> Merged<A>
where
    L: Module<Request = A::Request, Wire = Frame<A::Wire>>,
    A: Module,
{
    let mut ends = BTreeMap::new();
    without_timers(run, |envelope| deliver(ends.entry(envelope.to).or_insert_with(nothing), envelope))
}

/// Returns whether a step is a choice or a timeout of the actor over the links, which [`above_links`] would drop.
pub fn is_own_initiative<L: Module>(step: &Action<L>) -> bool {
    let Step::Act { local, .. } = step else { return false };
    match &**local {
        // The links are at the bottom of a stack of any depth, so only their timers are in no `Part::Layer`.
        Local::Timeout(timer) => format!("{timer:?}").contains("Layer("),
        Local::Random(..) => true,
        Local::Request(_) | Local::Recover => false,
    }
}

/// Returns the initial state of a process's links.
fn nothing<M>() -> State<M> {
    State { incarnation: 0, outgoing: BTreeMap::new(), incoming: BTreeMap::new() }
}

/// The message that the links deliver when this arrives, if they do.
fn deliver<M: Data>(links: &mut State<M>, envelope: &Envelope<Frame<M>>) -> Option<M> {
    let Envelope { from, to, message } = envelope;
    if let Frame::Acknowledgement { .. } = message {
        return None;
    }
    let processes = 1 + usize::from(*from.max(to));
    let input = Input::Wire { from: *from, message: message.clone() };
    let (next, effects) = react(&PerfectLinks::new(), *to, processes, links, input).ok()?;
    *links = next?;
    effects.indications.into_iter().next().map(|Deliver { message, .. }| message)
}

/// Converts a run of actors whose timers only retransmit into a run of actors without timers. `message` returns what
/// each envelope delivers, if anything.
pub fn without_timers<T, A>(run: &Merged<T>, mut message: impl FnMut(&EnvelopeOf<T>) -> Option<A::Wire>) -> Merged<A>
where
    T: Module<Request = A::Request>,
    A: Module,
{
    let mut alone = |step: &Action<T>| match step {
        Step::Deliver { envelope, .. } => {
            let (from, to) = (envelope.from, envelope.to);
            let envelope = Arc::new(Envelope { from, to, message: message(envelope)? });
            Some(Step::Deliver { envelope, kept: false, death: None })
        }
        Step::Act { process, local, .. } => {
            let local: LocalOf<A> = match &**local {
                Local::Request(request) => Local::Request(request.clone()),
                Local::Recover => Local::Recover,
                Local::Timeout(_) | Local::Random(..) => return None,
            };
            Some(Step::Act { process: *process, local: Arc::new(local), death: None })
        }
        Step::Crash(process, kind) => Some(Step::Crash(*process, *kind)),
        _ => None,
    };
    let steps = run.steps.iter().zip(&run.places);
    let (steps, places): (Vec<_>, _) = steps.filter_map(|(step, place)| Some((alone(step)?, place.clone()))).unzip();
    // With retransmissions, it does not matter in which step a message was sent.
    let origins = vec![None; steps.len()];
    Merged { steps, places, origins, requests: run.requests.clone(), crashes: run.crashes }
}
