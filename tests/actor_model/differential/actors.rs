//! Random actor models, with hash containers in their states and messages.

use super::draw;
use stateright::Expectation;
use stateright::actor::{Actor, ActorModel, ActorModelState, Id, LossyNetwork, Network, Out, model_timeout};
use stateright::util::HashableHashSet;
use std::borrow::Cow;

type Rumors = HashableHashSet<u8>;

/// Spreads rumors. The seed determines its reaction to each event.
pub struct Gossip(u64);

/// The configuration is the seed, and the history counts some messages.
pub type Gossips = ActorModel<Gossip, u64, u8>;

fn bits(rumors: &Rumors) -> u64 {
    rumors.iter().map(|rumor| 1 << rumor).sum()
}

impl Gossip {
    fn react(&self, id: Id, event: u64, known: &mut Cow<'_, Rumors>, out: &mut Out<Self>) {
        let before = bits(known);
        let below = |purpose, bound| draw(&[self.0, usize::from(id) as u64, event, before, purpose], bound);
        match below(0, 4) {
            0 => {}
            1 => _ = known.to_mut().remove(&(below(1, 3) as u8)),
            _ => known.to_mut().extend([below(1, 3) as u8, below(2, 3) as u8]),
        }
        if below(3, 2) == 0 {
            // The third actor does not exist.
            out.send(Id::from(below(4, 5) / 2), known.iter().copied().collect());
        }
        match below(5, 8) {
            0 | 1 => out.set_timer(below(6, 2) as u8, model_timeout()),
            2 => out.cancel_timer(below(6, 2) as u8),
            3 => out.choose_random("rumor", vec![0, 1]),
            4 => out.save(known.iter().copied().collect()),
            _ => {}
        }
    }
}

impl Actor for Gossip {
    type Msg = Rumors;
    type State = Rumors;
    type Timer = u8;
    type Random = u8;
    type Storage = Rumors;

    fn on_start(&self, id: Id, stored: &Option<Rumors>, out: &mut Out<Self>) -> Rumors {
        let mut known = Cow::Owned(stored.clone().unwrap_or_default());
        self.react(id, 0, &mut known, out);
        known.into_owned()
    }

    fn on_msg(&self, id: Id, known: &mut Cow<'_, Rumors>, _: Id, heard: Rumors, out: &mut Out<Self>) {
        self.react(id, 10 + bits(&heard), known, out);
    }

    fn on_timeout(&self, id: Id, known: &mut Cow<'_, Rumors>, timer: &u8, out: &mut Out<Self>) {
        self.react(id, 20 + u64::from(*timer), known, out);
    }

    fn on_random(&self, id: Id, known: &mut Cow<'_, Rumors>, value: &u8, out: &mut Out<Self>) {
        self.react(id, 30 + u64::from(*value), known, out);
    }
}

/// Returns a pseudorandom predicate of a state, which holds in one case of `odds`.
fn is_drawn(model: &Gossips, purpose: u64, state: &ActorModelState<Gossip, u8>, odds: usize) -> bool {
    let [first, second] = [0, 1].map(|id| bits(&state.actor_states[id]));
    draw(&[model.cfg, purpose, first, second, state.network.len() as u64, state.history.into()], odds) == 0
}

pub fn gossips(seed: u64) -> Gossips {
    let below = |purpose, bound| draw(&[seed, purpose], bound);
    let networks = [Network::new_ordered, Network::new_unordered_nonduplicating, Network::new_unordered_duplicating];
    let mut model = ActorModel::new(seed, 0)
        .actors([Gossip(seed), Gossip(seed)])
        .init_network(networks[below(0, 3)]([]))
        .lossy_network(if below(1, 4) == 0 { LossyNetwork::Yes } else { LossyNetwork::No })
        .max_crashes(usize::from(below(2, 5) == 0))
        .within_boundary(|seed, state| state.network.len() <= 1 + draw(&[*seed, 3], 2) && state.history < 2);
    if below(4, 3) == 0 {
        model = model.record_msg_in(|_, count, envelope| (envelope.msg.len() > 1).then_some(count + 1));
    }
    if below(5, 4) == 0 {
        model = model.record_msg_out(|_, count, envelope| envelope.msg.is_empty().then_some(count + 1));
    }
    model
        .property(Expectation::Always, "often false", |model, state| !is_drawn(model, 6, state, 6))
        .property(Expectation::Always, "seldom false", |model, state| !is_drawn(model, 7, state, 20))
        .property(Expectation::Sometimes, "seldom true", |model, state| is_drawn(model, 8, state, 8))
        .property(Expectation::Eventually, "often true", |model, state| is_drawn(model, 9, state, 2))
        .property(Expectation::Eventually, "seldom reached", |model, state| is_drawn(model, 10, state, 6))
}
