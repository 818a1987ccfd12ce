//! Replays: validly signed statements about an earlier view, sequence number or request, in the place of current ones.
//! Any replica may have signed such a statement in the past, and a Byzantine process may have kept it.

use super::adversary::sign;
use super::node::{Node, Signature, Wire};
use stateright::actor::{Actor, Id};
use synod::consensus::pbft::message::{Certificate, Message, Phase, Signed, ViewChange, Vote};
use synod::signature::Ideal;

type Change = Signed<ViewChange<Signature>, Signature>;

/// Returns variants of `message` that a process in this state must ignore.
pub fn of(message: &Wire, state: &<Node as Actor>::State) -> Vec<Wire> {
    let mut all = Vec::new();
    match message {
        Message::Vote(vote) | Message::PrePrepare(vote, _) => {
            let Vote { phase, sequence, digest, .. } = vote.value;
            let mut add =
                |phase, sequence| all.push(Message::Vote(sign(vote.signer, Vote::new(phase, sequence, digest))));
            add(phase, state.stable());
            if let Some(view) = state.view.checked_sub(1) {
                add(Phase::Prepare(view), sequence);
                add(Phase::Commit(view), sequence);
            }
        }
        Message::Reply(signed) if signed.value.1.timestamp > 0 => {
            let mut reply = signed.value.1.clone();
            reply.timestamp -= 1;
            all.push(Message::Reply(Signed::new(&Ideal(signed.signer), signed.signer, (0, reply))));
        }
        Message::ViewChange(change) => all.extend(with_old_votes(change).into_iter().map(Message::ViewChange)),
        Message::NewView(Signed { signer, value: changes, .. }) => {
            for (position, change) in changes.iter().enumerate() {
                let old = view_change(change.signer, change.value.view - 1);
                for replacement in with_old_votes(change).into_iter().take(1).chain([old]) {
                    all.push(new_view(*signer, replaced(changes, position, replacement)));
                }
            }
            // All from one view that has passed, presented by its primary or by the current one.
            let passed = state.view - u64::from(!state.is_active());
            let old = Vec::from_iter(changes.iter().map(|change| view_change(change.signer, passed)));
            all.extend([*signer, Id::from(passed as usize % 4)].map(|primary| new_view(primary, old.clone())));
            all.extend(old.into_iter().map(Message::ViewChange));
        }
        Message::Proof(certificate) => all.extend(mixtures(certificate).into_iter().map(Message::Proof)),
        _ => {}
    }
    all
}

fn replaced<T: Clone>(items: &[T], position: usize, item: T) -> Vec<T> {
    [&items[..position], &[item], &items[position + 1..]].concat()
}

fn view_change(signer: Id, view: u64) -> Change {
    Signed::new(&Ideal(signer), signer, ViewChange::new(view, Vec::new(), Vec::new()))
}

fn new_view(primary: Id, changes: Vec<Change>) -> Wire {
    Message::NewView(Signed::new(&Ideal(primary), primary, changes))
}

/// Returns the certificate with each vote in turn replaced by an earlier one of its signer.
fn mixtures(certificate: &Certificate<Signature>) -> Vec<Certificate<Signature>> {
    let mut all = Vec::new();
    for (position, vote) in certificate.iter().enumerate() {
        let Vote { phase, sequence, digest, .. } = vote.value;
        let mut add = |phase, sequence| {
            all.push(replaced(certificate, position, sign(vote.signer, Vote::new(phase, sequence, digest))));
        };
        match phase {
            Phase::Prepare(view @ 1..) => add(Phase::Prepare(view - 1), sequence),
            Phase::Commit(view @ 1..) => add(Phase::Commit(view - 1), sequence),
            _ => {}
        }
        add(phase, sequence - 1);
    }
    all
}

fn with_old_votes(change: &Change) -> Vec<Change> {
    let ViewChange { view, stable, prepared, .. } = &change.value;
    let signed =
        |stable, prepared| Signed::new(&Ideal(change.signer), change.signer, ViewChange::new(*view, stable, prepared));
    let mut all = Vec::new();
    for mixture in prepared.last().map(mixtures).unwrap_or_default() {
        all.push(signed(stable.clone(), replaced(prepared, prepared.len() - 1, mixture)));
    }
    all.extend(mixtures(stable).into_iter().map(|mixture| signed(mixture, Vec::new())));
    all
}
