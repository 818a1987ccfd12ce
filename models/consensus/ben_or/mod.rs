//! The systems of [`synod::consensus::ben_or`].

mod invariants;
pub mod spec;

use super::{Decisions, Value, terminating_fairly};
use invariants::system;
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use synod::consensus::ben_or::{BenOr, Message, State};
use synod::consensus::{Decide, Propose};
use synod::event::{Data, Emit, Event};
use synod::system::{Faults, Life, Network, Parameter, Parts, Script, System};
use synod_testkit::Algorithm;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for Ben-Or's consensus.
pub fn algorithm() -> Algorithm {
    Algorithm::new("ben_or")
        .family("consensus")
        .summary("Ben-Or's randomized binary consensus, without a leader or timeouts")
        .cases(Systems::all())
        .conformance("BenOr.tla", spec::suite)
        .known_as("Ben-Or's randomized consensus", &["benor", "randomized-consensus"])
        .view(|p| {
            let picture = Picture::new("voter").rows(p, &["phase", "own vote=own", "votes"]);
            picture.badge(if p.is_empty() { "decided" } else { "" })
        })
}

systems! {
    /// three processes propose the same value, and any one may crash: the others decide in the first round
    unanimous: verified(126_887, terminating(proposing(group(3, 1), &[1, 1, 1])).crash_stop(1));
    /// two processes propose different values: from round two on, their coins match half of the time, so 7/8 of the
    /// runs decide within four rounds
    two_processes: verified(184, likely(proposing(group(2, 4), &[1, 2]), (7, 8)));
    /// three processes with differing proposals, on FIFO links: under the worst scheduler, 1/8 of the runs decide
    /// within two rounds
    three_processes: verified(
        174_755, likely(proposing(group(3, 2), &[1, 2, 2]).network(Network::fifo()), (1, 8)),
    );
    /// an application proposes twice, and the second proposal has no effect
    repeated_proposal: verified(
        39,
        terminating(proposing(group(2, 1), &[1, 1])
            .replace_script(0, Script::at_any_time([Propose(1), Propose(2)]))),
    );
    /// a single process decides its own proposal
    one_process: verified(2, terminating(proposing(group(1, 1), &[2])));
    /// two of three processes propose the same value: every process eventually decides, also the third
    liveness: verified(2_077, live());
    /// five processes and one round, in which each hears only from the next two: a majority has more than two votes
    five_processes: verified(19_027, five());
    /// unbounded rounds: expects that the coins may differ forever
    coins_differ_forever: violated(83, "some process decides (liveness)", 12, unlucky());
    /// all processes propose the same value, and a minority crashes: the others decide under fairness
    crash_liveness: resizable(5_165, [Parameter::new("processes", 3, 3..=5)], |[n]| minority_crashes(n));
    /// the proposals differ and the last process may crash, so that a crash meets a coin toss; two rounds
    crash_and_coin: verified(18_069, crash_and_coin());
    /// five processes propose either value and take any number of rounds; two may crash
    soak: soak(soaked());
}

/// A process that decides between the values 1 and 2, and flips no coin from some phase on. Its runs are
/// prefixes of real runs.
#[derive(Clone)]
struct Until {
    process: BenOr,
    phases: u64,
}

/// Returns a system of `n` processes. With `u64::MAX`, the number of rounds is unlimited.
fn group(n: usize, rounds: u64) -> System<Until, Decisions> {
    let phases = rounds.saturating_mul(2);
    let system = system(vec![Until { process: BenOr::new(n), phases }; n]);
    if rounds == u64::MAX {
        return system;
    }
    system.filter_messages(
        &format!("no vote or coin flip follows round {rounds}"),
        move |_, _, message| !matches!(message, Message::Vote(phase, _) if *phase >= phases),
    )
}

impl Actor for Until {
    type Msg = Event<Propose<Value>, Decide<Value>, Message>;
    type State = Option<State>;
    type Storage = ();
    type Timer = ();
    type Random = bool;

    fn on_start(&self, id: Id, storage: &Option<()>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let state = self.process.on_start(id, storage, &mut commands);
        self.pass_on(&state, commands, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(Propose(value)) => Event::Request(Propose(value == 2)),
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        let mut commands = Out::new();
        self.process.on_msg(id, state, from, event, &mut commands);
        self.pass_on(state, commands, out);
    }

    fn on_random(&self, id: Id, state: &mut Cow<Self::State>, coin: &bool, out: &mut Out<Self>) {
        let mut commands = Out::new();
        self.process.on_random(id, state, coin, &mut commands);
        self.pass_on(state, commands, out);
    }
}

impl Until {
    fn pass_on(&self, state: &Option<State>, commands: Out<BenOr>, out: &mut Out<Self>) {
        let is_over = state.as_ref().is_some_and(|state| state.phase >= self.phases);
        for command in commands {
            match command {
                Command::ChooseRandom(..) if is_over => {}
                Command::Send(to, Event::Wire(message)) => out.wire(to, message),
                Command::Send(to, Event::Indication(Decide(bit))) => out.indicate(to, Decide(1 + Value::from(bit))),
                Command::ChooseRandom(key, sides) => out.choose_random(key, sides),
                other => panic!("the algorithm has no timers and saves nothing: {other:?}"),
            }
        }
    }
}

fn proposing<H: Data>(system: System<Until, H>, values: &[Value]) -> System<Until, H> {
    (0..)
        .zip(values)
        .fold(system, |system, (process, value)| system.script(process, Script::at_any_time([Propose(*value)])))
}

fn terminating(system: System<Until, Decisions>) -> System<Until, Decisions> {
    system
        .finally("termination")
        .everything(|view| view.processes.states().all(|(id, _)| view.history.by.contains(id)))
        .sometimes("a decision")
        .history(|decisions| !decisions.decided.is_empty())
}

fn likely(system: System<Until, Decisions>, probability: (u64, u64)) -> System<Until, Decisions> {
    let processes = system.process_count();
    system
        .with_probability("all processes decide", probability)
        .history(move |decisions| decisions.by.len() == processes)
        .sometimes("the first proposal wins")
        .history(|decisions| decisions.decided.contains(&1))
}

fn live() -> System<Until, Decisions> {
    terminating_fairly(proposing(group(3, 1), &[1, 1]))
}

/// Depending on the fourth proposal, one process or two get equal reports.
fn five() -> System<Until, Decisions> {
    proposing(group(5, 1), &[1, 1, 1, 1, 2])
        .filter_messages("each process hears only from the next two", |from, to, _| (5 + from - to) % 5 <= 2)
        .replace_script(3, Script::choosing([[Propose(1), Propose(2)]]))
        .network(Network::fifo())
        .sometimes("a process adopts a value")
        .processes(|p| p.states().flat_map(|(_, state)| state).any(|state| state.phase == 2 && state.own.is_some()))
}

fn unlucky() -> System<Until, Decisions> {
    proposing(group(2, u64::MAX), &[1, 2])
        .normalize("the earliest round is the first or the second", renumber)
        .eventually("some process decides (liveness)")
        .history(|decisions| !decisions.decided.is_empty())
}

/// Moves all phases back by whole rounds. The first round stays apart, since proposals count in it alone.
fn renumber(parts: &mut Parts<Until, Decisions>) {
    let states = parts
        .processes
        .iter_mut()
        .filter_map(|process| if let Life::Up(state) = &mut process.life { state.as_mut() } else { None });
    let sent = parts
        .messages
        .iter_mut()
        .filter_map(|sent| if let Message::Vote(phase, _) = &mut sent.message { Some(phase) } else { None });
    let (states, sent): (Vec<_>, Vec<_>) = (states.collect(), sent.collect());
    let least = states.iter().map(|state| state.phase).chain(sent.iter().map(|phase| **phase)).min().unwrap_or(0);
    let back = (least / 2).saturating_sub(1) * 2;
    sent.into_iter().for_each(|phase| *phase -= back);
    for state in states {
        state.phase -= back;
        state.votes =
            std::mem::take(&mut state.votes).into_iter().map(|(phase, votes)| (phase - back, votes)).collect();
    }
}

fn minority_crashes(n: usize) -> System<Until, Decisions> {
    terminating_fairly(proposing(group(n, 1), &vec![1; n]).network(Network::fifo())).crash_stop((n as u8 - 1) / 2)
}

fn crash_and_coin() -> System<Until, Decisions> {
    proposing(group(3, 2), &[1, 2, 2])
        .network(Network::fifo())
        .crash_stop(Faults::at_most(1).among([2]))
        .explore_while("the last process takes part only in the first round")
        .processes(|p| p.get(2.into()).state().and_then(Option::as_ref).is_none_or(|state| state.phase < 2))
        .sometimes("a process tosses a coin after the crash")
        .everything(|view| view.spent.stops > 0 && view.processes.iter().any(|(_, it)| !it.choices.is_empty()))
        .sometimes("the minority's value is decided after the crash")
        .everything(|view| view.spent.stops > 0 && view.history.decided.contains(&1))
}

fn soaked() -> System<Until, Decisions> {
    let system = terminating(group(5, u64::MAX)).crash_stop(2);
    soak::scripted(system, |_| Script::choosing(vec![[Propose(1), Propose(2)]; 2]))
}
