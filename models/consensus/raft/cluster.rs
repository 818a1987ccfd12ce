//! A system of Raft of any size, checked with symmetry reduction and without dead messages.

use super::{Answers, Journal, Known, SERVERS, Server, Standing, answered, contested, properties, servers};
use synod::consensus::raft::{Body, MessageOf, Request, Role};
use synod::system::{Envelope, Parameter, Script, System};

const SIZES: [Parameter; 4] = [
    SERVERS,
    Parameter::new("terms", 2, 1..=3),
    Parameter::new("commands", 1, 0..=2),
    Parameter::new("crashes", 0, 0..=2),
];

systems! {
    /// one leader per term, and commands that are proposed to the first; each timer fires once (candidates: 0, 1, 2)
    cluster: resizable(70_411, SIZES, cluster);
}

fn cluster([count, terms, commands, crashes]: [usize; 4]) -> System<Server, Answers> {
    const IN_TURN: Standing = &[&[0], &[1], &[2]];
    let proposals = (1..=commands as u8).map(|command| Request::Propose { number: command.into(), command });
    let system = answered(servers(count)).script(0, Script::at_any_time(proposals));
    let system = contested(system.firings(1).crash_recovery(crashes as u8), &IN_TURN[..terms]);
    let system = if commands > 0 { properties::answers(system) } else { system };
    let system = if terms > 1 { properties::succession(system) } else { system };
    let system = properties::leader_of(system, terms as u64).dead_messages(is_obsolete).hide_dead_messages();
    if count - terms >= 2 { system.interchangeable(terms..count) } else { system }
}

/// Returns `true` for a message of an earlier term, and for a response that tells the server nothing new.
fn is_obsolete(state: &Known, sent: &Envelope<MessageOf<Journal>>) -> bool {
    let matched = || match &state.role {
        Role::Leader { followers, .. } => followers.get(&sent.from).map(|progress| progress.matched),
        _ => None,
    };
    if sent.message.term != state.term() {
        return sent.message.term < state.term();
    }
    match sent.message.body {
        Body::VoteGranted => !matches!(state.role, Role::Candidate { tally } if !tally.granted().contains(sent.from)),
        Body::Appended { matched: index } => matched().is_none_or(|matched| index < matched),
        Body::Rejected { previous, .. } => matched().is_none_or(|matched| previous <= matched),
        _ => false,
    }
}
