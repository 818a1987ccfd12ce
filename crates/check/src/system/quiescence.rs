//! Quiescence: states that no guaranteed step changes.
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
        if self.is_unnoticed(cells, state, enabled) {
            return false;
        }
        let mut next = state.clone();
        self.perform_enabled(cells, &mut next, enabled);
        next != *state
    }

    /// Returns whether a step is a delivery that the receiver ignores, with no message waiting behind it.
    fn is_unnoticed<M: Cells>(&self, cells: &M, state: &StateIn<M>, enabled: &Enabled<M>) -> bool {
        let ignored = |(reaction, which): &(M::Reaction, usize)| {
            cells.outcome(reaction, *which).is_some_and(|outcome| outcome.ignored)
        };
        matches!(enabled.step, Step::Deliver { .. })
            && !self.ignoring_is_a_step(state.spent.stable)
            && enabled.reaction.as_ref().is_some_and(ignored)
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
