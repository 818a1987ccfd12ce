//! Quiescence: states that no guaranteed step changes.
//!
//! Sending a message that its receiver ignores is no change: if nothing else changes, the receiver will always ignore
//! it. So the same states are quiescent whether or not the checker drops dead messages. The exception is a system in
//! which a `finally` [could see](Rules::awaits_messages) that message.
//!
//! On fair-loss links, periodic retransmissions must also change nothing when they arrive. So `finally` can show that
//! retransmission succeeds under unlimited loss, without a step for each loss.

use super::fault::Faults;
use super::global::{Cells, Duty, Enabled, StateIn, Step};
use super::limit::Limit;
use super::rules::Rules;

impl Rules {
    /// Returns whether no step that has to happen changes anything.
    pub(crate) fn quiescent<M: Cells>(&self, cells: &mut M, state: &StateIn<M>) -> bool {
        let mut steps = Vec::new();
        self.enabled(cells, state, &mut steps);
        !steps.iter().any(|enabled| self.is_pending(cells, state, enabled))
            && self.nothing_keeps_coming(cells, state, &steps)
    }

    /// Returns whether only a fault can change the state. No fault has to happen, so a run that stays here forever is
    /// fair, whatever fairness is assumed.
    #[cfg(feature = "runtime")]
    pub(crate) fn is_terminal<M: Cells>(&self, cells: &mut M, state: &StateIn<M>) -> bool {
        let mut steps = Vec::new();
        self.enabled(cells, state, &mut steps);
        steps.iter().filter(|enabled| !enabled.step.is_fault()).all(|enabled| {
            let mut next = state.clone();
            self.perform_enabled(cells, &mut next, enabled);
            next == *state
        })
    }

    /// Returns whether a step has to happen, and changes the state.
    pub(crate) fn is_pending<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, enabled: &Enabled<M>) -> bool {
        enabled.duty == Duty::Due && self.changes(cells, state, enabled)
    }

    /// Returns the rules of a run in which no further message is lost or omitted.
    pub(crate) fn without_loss(&self) -> Rules {
        Rules { network: self.network.clone().loss(Limit::None), omissions: Faults::none(), ..self.clone() }
    }

    /// Returns whether any number of messages may be lost or omitted, so that some deliveries need not happen.
    pub(crate) fn has_unlimited_loss(&self) -> bool {
        self.network.may_lose_all() || self.omissions.total == Limit::Unlimited
    }

    /// Returns whether a message in flight may stand for one that is lost, because its loss is no step.
    pub(crate) fn hides_losses(&self) -> bool {
        self.has_unlimited_loss() && self.staying_is_losing()
    }

    /// Returns whether [that](Rules::hides_losses) applies to the messages from one process to another.
    pub(crate) fn hides_loss_between(&self, from: usize, to: usize) -> bool {
        self.staying_is_losing() && (self.network.may_lose_all() || self.may_omit_for_ever(from, to))
    }

    /// Returns whether retransmitted messages change nothing, in a state that no due step changes.
    ///
    /// The due steps repeat forever in such a state. On fair-loss links, so do the deliveries of the messages that they
    /// send, and of those that the receivers send in turn.
    pub(crate) fn nothing_keeps_coming<M: Cells>(
        &self,
        cells: &mut M,
        state: &StateIn<M>,
        steps: &[Enabled<M>],
    ) -> bool {
        if !self.network.fair {
            return true;
        }
        let mut repeated: Vec<&Enabled<M>> = steps.iter().filter(|enabled| enabled.duty == Duty::Due).collect();
        let mut examined = 0;
        while examined < repeated.len() {
            for sent in self.sent_in(cells, repeated[examined]) {
                for arrival in self.arrivals(cells, steps, &sent) {
                    if self.changes(cells, state, arrival) {
                        return false;
                    }
                    if repeated.iter().all(|other| other.step != arrival.step) {
                        repeated.push(arrival);
                    }
                }
            }
            examined += 1;
        }
        true
    }

    fn changes<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, enabled: &Enabled<M>) -> bool {
        let mut next = state.clone();
        self.perform_enabled(cells, &mut next, enabled);
        self.is_progress(cells, state, &next)
    }

    /// Returns whether a successor differs from a state, in more than ignored messages for which nothing waits.
    pub(crate) fn is_progress<M: Cells>(&self, cells: &mut M, state: &StateIn<M>, next: &StateIn<M>) -> bool {
        if self.ignoring_is_a_step(state.spent.stable) {
            return next != state;
        }
        if next.processes != state.processes || next.history != state.history || next.spent != state.spent {
            return true;
        }
        // Both lists are sorted.
        let mut before = state.network.iter().peekable();
        let mut different = Vec::new();
        for envelope in &next.network {
            different.extend(std::iter::from_fn(|| before.next_if(|other| *other < envelope)));
            if before.next_if_eq(&envelope).is_none() {
                if self.awaits_messages {
                    return true;
                }
                different.push(envelope);
            }
        }
        different.into_iter().chain(before).any(|envelope| {
            let (_, to) = cells.ends(envelope);
            !state.processes.get(to).is_some_and(|receiver| cells.would_ignore(to, receiver, envelope))
        })
    }

    /// Returns the messages that a process sends in a step.
    fn sent_in<M: Cells>(&self, cells: &mut M, enabled: &Enabled<M>) -> Vec<M::Envelope> {
        let Some((reaction, which)) = &enabled.reaction else { return Vec::new() };
        (0..).map_while(|place| cells.sent(reaction, *which, place)).collect()
    }

    /// Returns the steps in which a message arrives; on a FIFO network, those in which the head of its channel does.
    fn arrivals<'a, M: Cells>(
        &self,
        cells: &mut M,
        steps: &'a [Enabled<M>],
        sent: &M::Envelope,
    ) -> Vec<&'a Enabled<M>> {
        let (from, to) = cells.ends(sent);
        if self.may_omit_for_ever(from, to) {
            return Vec::new();
        }
        let mut arrives = |enabled: &Enabled<M>| match &enabled.step {
            Step::Deliver { envelope, death: None, .. } => {
                if self.network.fifo {
                    cells.ends(envelope) == (from, to)
                } else {
                    envelope == sent
                }
            }
            _ => false,
        };
        steps.iter().filter(|enabled| arrives(enabled)).collect()
    }
}
