//! Checks recordings of Raft against `tla/consensus/Raft.tla`.

use crate::{Actor, Either, Held, Json, Unheld};
use std::collections::BTreeMap;
use synod::consensus::raft::{Configuration, Payload, Raft, Request, StateMachine};
use synod::event::processes;
use synod::runtime::replay::Merged;
use synod::system::{Action, Local, Step};
use synod_models::consensus::raft::spec::replicating;
use synod_models::consensus::raft::{Journal, Known, Server};
use synod_testkit::replay::{Ordinal, Rerun, crashes, follow, within_requests};

/// Returns the checker for Raft with default settings, with or without `check_quorum`. The application's state machine
/// is not available here, so indications are ignored.
pub fn judge() -> Either<Raft<Unknown>, Raft<Unknown>> {
    let judge = |make: fn(usize) -> _| Actor::new("raft", make).with_any_durations().with_any_indications();
    let reason = "recordings with check_quorum are not checked against the specification";
    let unknown = move |_: &Merged<_>| Err(Unheld::unknown(reason));
    Either(
        judge(servers).with_numbered_spec(servers, number, hold).with_spec_limit(within_limits),
        judge(|count| servers(count).check_quorum()).with_spec(unknown),
    )
}

/// Returns the number of steps that the specification checks. Its time for a step is quadratic in the log's length, and
/// a system counts the firings of each timer in a `u8`.
fn within_limits(run: &Merged<Raft<Unknown>>) -> usize {
    let steps = within_requests(run, 100);
    let mut firings = BTreeMap::<_, usize>::new();
    let overflows = |step: &Action<Raft<Unknown>>| {
        let Step::Act { process, local, .. } = step else { return false };
        let Local::Timeout(timer) = &**local else { return false };
        let fired = firings.entry((*process, *timer)).or_default();
        *fired += 1;
        *fired > u8::MAX.into()
    };
    run.steps[..steps].iter().position(overflows).unwrap_or(steps)
}

/// A server of a cluster in which all processes vote.
///
/// # Panics
///
/// When there are more processes than can vote.
fn servers<M: Default>(count: usize) -> Raft<M> {
    let voters = Configuration::new(processes(count).collect()).expect("there is a process, and not too many");
    Raft::new(voters, M::default())
}

/// A placeholder for the application's state machine, of which only the commands are known.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Unknown;

impl StateMachine for Unknown {
    type Command = Json;
    type Output = ();
    type Part = Json;

    fn apply(&mut self, _: &Json) {}

    fn snapshot(&self) -> Vec<Json> {
        Vec::new()
    }

    fn restore<'p>(&mut self, _: impl Iterator<Item = &'p Json>) {}
}

/// In the spec each command is proposed once.
fn number(ordinal: Ordinal, request: &Request<Json>) -> Result<Request<u8>, Unheld> {
    let unknown = |what| Err(Unheld::unknown(format!("the specification does not model requests for {what}")));
    let number = ordinal.own()?;
    match request {
        Request::Propose { .. } => Ok(Request::Propose { number, command: ordinal.all()? }),
        Request::Reconfigure { configuration, .. } => {
            Ok(Request::Reconfigure { number, configuration: *configuration })
        }
        Request::ProposeAll { .. } => unknown("a batch of commands"),
        Request::Open { .. } | Request::ProposeOnce { .. } => unknown("a session"),
        Request::Read { .. } => Err(Unheld::unknown("recordings with reads are not checked against the specification")),
        Request::Transfer { .. } => unknown("a leadership transfer"),
    }
}

/// Checks a run against the specification, unless it uses something that the specification does not model.
fn hold(run: &Merged<Server>) -> Result<Held, Unheld> {
    let count = run.requests.len();
    let servers = || (0..count).map(|_| servers::<Journal>(count)).collect();
    let held = follow(&replicating(servers(), &run.requests, crashes(run)), run)?;
    match &held.report.refusal {
        Some(refusal) if takes_several(Rerun::start(servers())?, &run.steps[..=refusal.place])? => {
            Err(Unheld::unknown("a leader appends a batch of commands, but the specification appends one at a time"))
        }
        _ => Ok(held),
    }
}

/// Whether a leader adds several commands to its log in the last of these steps.
fn takes_several(mut cluster: Rerun<Server>, steps: &[Action<Server>]) -> Result<bool, Unheld> {
    let commands =
        |server: &Known| server.durable.log.iter().filter(|entry| matches!(entry.payload, Payload::Command(_))).count();
    let mut before = Vec::new();
    for step in steps {
        before = cluster.states.iter().map(commands).collect();
        cluster.take(step)?;
    }
    let mut servers = cluster.states.iter().zip(before);
    Ok(servers.any(|(server, before)| server.is_leader() && commands(server) > before + 1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use stateright::actor::Id;
    use std::path::PathBuf;
    use std::sync::Arc;
    use synod::consensus::raft::Timer;
    use synod::runtime::replay::Place;
    use synod::system::{Envelope, LocalOf};

    /// Two servers, and their steps so far.
    struct Two(Rerun<Server>, Vec<Action<Server>>);

    impl Two {
        fn take(&mut self, step: Action<Server>) {
            self.0.take(&step).unwrap();
            self.1.push(step);
        }

        /// Takes a local step, without delivering its messages.
        fn act(&mut self, process: usize, local: LocalOf<Server>) {
            self.take(Step::Act { process: Id::from(process), local: Arc::new(local), death: None });
        }

        /// Delivers the messages of the last step, and all that they trigger.
        fn talk(&mut self, from: usize) {
            for (to, message) in self.0.sent.last().cloned().unwrap_or_default() {
                let envelope = Arc::new(Envelope { from: Id::from(from), to, message });
                self.take(Step::Deliver { envelope, kept: false, death: None });
                self.talk(to.into());
            }
        }
    }

    /// The specification would reject this step, although it is correct.
    #[test]
    fn batched_commands_are_not_modeled_by_the_spec() {
        let mut two = Two(Rerun::start(vec![servers(2), servers(2)]).unwrap(), Vec::new());
        two.act(0, Local::Timeout(Timer::Election));
        two.talk(0);
        let requests = [1, 2].map(|command| Request::Propose { number: command.into(), command });
        requests.iter().for_each(|request| two.act(1, Local::Request(request.clone())));
        two.act(1, Local::Timeout(Timer::Propose));
        two.talk(1);
        let steps = two.1;
        let places = vec![Place { file: PathBuf::new(), line: 1 }; steps.len()];
        let origins = vec![None; steps.len()];
        let run = Merged { steps, places, origins, requests: vec![Vec::new(), requests.to_vec()], crashes: 0 };
        let reason = "a leader appends a batch of commands, but the specification appends one at a time";
        assert_eq!(hold(&run).map(|_| "held"), Err(Unheld::unknown(reason)));
    }
}
