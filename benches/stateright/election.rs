//! Leader election by majority vote, written as users write stateright models: with timers, a history, a boundary, and
//! properties that read the whole state.

use stateright::Expectation;
use stateright::actor::{Actor, ActorModel, Id, Network, Out, majority, model_peers, model_timeout};
use std::borrow::Cow;
use std::collections::BTreeSet;

const SERVERS: usize = 3;

/// A server that starts an election whenever its timer fires.
#[derive(Clone, Copy, Debug)]
pub struct Server;

/// The type of a message, which is sent with the sender's term.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    /// The sender is a candidate.
    RequestVote,
    /// The sender votes for the receiver.
    Vote,
    /// The sender has won.
    Elected,
}

/// What a server knows about its current term.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    term: u8,
    vote: Option<Id>,
    voters: BTreeSet<Id>,
    leader: Option<Id>,
}

impl Actor for Server {
    type Msg = (u8, Message);
    type State = State;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        out.set_timer((), model_timeout());
        State::default()
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<'_, State>, (): &(), out: &mut Out<Self>) {
        *state = Cow::Owned(State { term: state.term + 1, vote: Some(id), voters: [id].into(), leader: None });
        out.broadcast(&model_peers(id.into(), SERVERS), &(state.term, Message::RequestVote));
        out.set_timer((), model_timeout());
    }

    fn on_msg(&self, id: Id, state: &mut Cow<'_, State>, from: Id, (term, message): Self::Msg, out: &mut Out<Self>) {
        if term > state.term {
            *state = Cow::Owned(State { term, ..State::default() });
        }
        match message {
            _ if term < state.term => {}
            Message::RequestVote if state.vote.is_none() => {
                state.to_mut().vote = Some(from);
                out.send(from, (term, Message::Vote));
            }
            Message::RequestVote => {}
            Message::Vote => {
                if state.to_mut().voters.insert(from) && state.voters.len() == majority(SERVERS) {
                    state.to_mut().leader = Some(id);
                    out.broadcast(&model_peers(id.into(), SERVERS), &(term, Message::Elected));
                }
            }
            Message::Elected => state.to_mut().leader = Some(from),
        }
    }
}

/// Returns a model of the first `terms` terms. Its history has the term and the winner of each election.
pub fn model(terms: u8, is_ordered: bool) -> ActorModel<Server, u8, BTreeSet<(u8, Id)>> {
    ActorModel::new(terms, BTreeSet::new())
        .actors([Server; SERVERS])
        .init_network(if is_ordered { Network::new_ordered([]) } else { Network::new_unordered_nonduplicating([]) })
        .record_msg_out(|_, winners, sent| {
            let &(term, message) = sent.msg;
            (message == Message::Elected).then(|| winners.iter().copied().chain([(term, sent.src)]).collect())
        })
        .within_boundary(|terms, state| state.actor_states.iter().all(|server| server.term <= *terms))
        .property(Expectation::Always, "one leader per term", |_, state| {
            state.history.iter().is_sorted_by(|one, next| one.0 < next.0)
        })
        .property(Expectation::Always, "servers follow only winners", |_, state| {
            let is_right = |it: &State| it.leader.is_none_or(|leader| state.history.contains(&(it.term, leader)));
            state.actor_states.iter().all(|server| is_right(server))
        })
        .property(Expectation::Always, "no message is ahead of its sender", |_, state| {
            state.network.iter_deliverable().all(|sent| sent.msg.0 <= state.actor_states[usize::from(sent.src)].term)
        })
        .property(Expectation::Sometimes, "each term has a leader", |model, state| {
            state.history.len() == usize::from(model.cfg)
        })
}
