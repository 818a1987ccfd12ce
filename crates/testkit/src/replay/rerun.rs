//! Reruns a recorded run with numbers in place of application values.
//!
//! Systems, and their mappings to specifications, use small distinct numbers as values. If an actor behaves the same
//! for any values, a recorded run can be reproduced with numbers.

use super::SpecError;
use stateright::actor::Id;
use std::sync::Arc;
use synod::event::{Module, processes};
use synod::runtime::replay::{Merged, Origin};
use synod::step::{Effects, Input, InputOf, Misuse, react, start};
use synod::system::{Action, Envelope, Local, LocalOf, Step};

/// The position of a request in a run.
#[derive(Clone, Copy, Debug)]
pub struct Ordinal {
    own: usize,
    all: usize,
}

impl Ordinal {
    /// Returns the position among the requests of the same process, starting at 1.
    ///
    /// # Errors
    ///
    /// Fails if the position does not fit into `T`.
    pub fn own<T: TryFrom<usize>>(self) -> Result<T, SpecError> {
        narrow(self.own)
    }

    /// Returns the position among the requests of all processes, starting at 1.
    ///
    /// # Errors
    ///
    /// Fails if the position does not fit into `T`.
    pub fn all<T: TryFrom<usize>>(self) -> Result<T, SpecError> {
        narrow(self.all)
    }
}

fn narrow<T: TryFrom<usize>>(position: usize) -> Result<T, SpecError> {
    T::try_from(position)
        .map_err(|_| SpecError::unknown(format!("the specification has no value for request {position}")))
}

/// Reproduces `run` with the actors that `make` creates. `request` converts each request, and each delivery carries the
/// corresponding message of the new actors.
///
/// # Errors
///
/// Fails if `request` does, or if the new actors behave differently.
pub(super) fn rerun<A, B>(
    run: &Merged<A>,
    make: impl Fn(usize) -> B,
    request: impl Fn(Ordinal, &A::Request) -> Result<B::Request, SpecError>,
) -> Result<Merged<B>, SpecError>
where
    A: Module,
    B: Module<Timer = A::Timer, Random = A::Random>,
{
    let n = run.requests.len();
    let mut cluster = Rerun::start((0..n).map(|_| make(n)).collect())?;
    let mut requests = vec![Vec::new(); n];
    let mut steps = Vec::new();
    for (step, origin) in run.steps.iter().zip(&run.origins) {
        let ask = |process: Id, asked: &A::Request| {
            let all = 1 + requests.iter().map(Vec::len).sum::<usize>();
            let own: &mut Vec<_> = &mut requests[usize::from(process)];
            let request = request(Ordinal { own: 1 + own.len(), all }, asked)?;
            own.push(request.clone());
            Ok(request)
        };
        let step = cluster.in_its_place::<A>(step, *origin, ask)?;
        cluster.take(&step)?;
        steps.push(step);
    }
    let (places, origins) = (run.places.clone(), run.origins.clone());
    Ok(Merged { steps, places, origins, requests, crashes: run.crashes })
}

fn differs(misuse: Misuse) -> SpecError {
    SpecError::unknown(misuse.to_string())
}

/// Processes that take the steps of a run, for a specification check that needs their states.
pub struct Rerun<B: Module> {
    actors: Vec<B>,
    /// The state of each process.
    pub states: Vec<B::State>,
    saved: Vec<Option<B::Storage>>,
    /// The messages that each process sent at its first start.
    sent_first: Vec<Vec<(Id, B::Wire)>>,
    /// The messages that each step has sent.
    pub sent: Vec<Vec<(Id, B::Wire)>>,
}

impl<B: Module> Rerun<B> {
    /// Starts the processes.
    ///
    /// # Errors
    ///
    /// Fails if an actor violates the contract of a [`Module`].
    pub fn start(actors: Vec<B>) -> Result<Self, SpecError> {
        let n = actors.len();
        let (sent_first, sent) = (Vec::new(), Vec::new());
        let mut cluster = Rerun { actors, states: Vec::new(), saved: vec![None; n], sent_first, sent };
        for id in processes(n) {
            let (state, effects) = start(&cluster.actors[usize::from(id)], id, n, &None).map_err(differs)?;
            cluster.states.push(state);
            let sent = cluster.save(id, effects);
            cluster.sent_first.push(sent);
        }
        Ok(cluster)
    }

    /// Translates a step of the recorded actors into the corresponding step of these.
    fn in_its_place<A: Module<Timer = B::Timer, Random = B::Random>>(
        &self,
        step: &Action<A>,
        origin: Option<Origin>,
        ask: impl FnOnce(Id, &A::Request) -> Result<B::Request, SpecError>,
    ) -> Result<Action<B>, SpecError> {
        Ok(match step {
            Step::Deliver { envelope, .. } => {
                let (from, to) = (envelope.from, envelope.to);
                let message = origin.and_then(|origin| self.message(from, origin));
                let reason = "the actors behave differently once the requests are made distinct";
                let message = message.ok_or_else(|| SpecError::unknown(reason))?;
                Step::Deliver { envelope: Arc::new(Envelope { from, to, message }), kept: false, death: None }
            }
            Step::Act { process, local, .. } => {
                let local = match &**local {
                    Local::Request(asked) => Local::Request(ask(*process, asked)?),
                    Local::Timeout(timer) => Local::Timeout(timer.clone()),
                    Local::Random(key, value) => Local::Random(key.clone(), value.clone()),
                    Local::Recover => Local::Recover,
                };
                Step::Act { process: *process, local: Arc::new(local), death: None }
            }
            Step::Crash(process, kind) => Step::Crash(*process, *kind),
            _ => unreachable!("nodes record no other steps"),
        })
    }

    fn message(&self, from: Id, Origin { step, place }: Origin) -> Option<B::Wire> {
        let sent = step.map_or(self.sent_first.get(usize::from(from)), |step| self.sent.get(step))?;
        sent.get(place).map(|(_, message)| message.clone())
    }

    /// Takes a step.
    ///
    /// # Errors
    ///
    /// Fails if an actor violates the contract of a [`Module`].
    pub fn take(&mut self, step: &Action<B>) -> Result<(), SpecError> {
        let sent = match step {
            Step::Deliver { envelope, .. } => {
                let Envelope { from, to, message } = (**envelope).clone();
                self.react(to, Input::Wire { from, message })?
            }
            Step::Act { process, local, .. } => self.act(*process, &**local)?,
            _ => Vec::new(),
        };
        self.sent.push(sent);
        Ok(())
    }

    fn act(&mut self, id: Id, local: &LocalOf<B>) -> Result<Vec<(Id, B::Wire)>, SpecError> {
        let input = match local.clone() {
            Local::Request(request) => Input::Request(request),
            Local::Timeout(timer) => Input::Timeout(timer),
            Local::Random(_, value) => Input::Random(value),
            Local::Recover => {
                let place = usize::from(id);
                let again = start(&self.actors[place], id, self.actors.len(), &self.saved[place]);
                let (state, effects) = again.map_err(differs)?;
                self.states[place] = state;
                return Ok(self.save(id, effects));
            }
        };
        self.react(id, input)
    }

    fn react(&mut self, id: Id, input: InputOf<B>) -> Result<Vec<(Id, B::Wire)>, SpecError> {
        let place = usize::from(id);
        let reaction = react(&self.actors[place], id, self.actors.len(), &self.states[place], input);
        let (state, effects) = reaction.map_err(differs)?;
        self.states[place] = state.unwrap_or_else(|| self.states[place].clone());
        Ok(self.save(id, effects))
    }

    /// Stores the saved value, and returns the sent messages.
    fn save(&mut self, id: Id, effects: Effects<B>) -> Vec<(Id, B::Wire)> {
        let saved = &mut self.saved[usize::from(id)];
        *saved = effects.saved.or(saved.take());
        effects.sent
    }
}
