//! Invalid variants of a message, each with one defect. A Byzantine process could send one in place of any message.

use super::adversary::{batch, digest, sign};
use super::node::{Node, Signature, Wire};
use super::properties::FORGED;
use super::replays;
use super::soak::CHECKPOINT_INTERVAL;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use synod::consensus::pbft::message::{Certificate, Content, Message, Phase, Reply, Signed, ViewChange, Vote};
use synod::event::Event;
use synod::signature::Ideal;
use synod::system::LocalStep;

/// The distance between the watermarks.
const WINDOW: u64 = 2 * CHECKPOINT_INTERVAL as u64;

type Change = Signed<ViewChange<Signature>, Signature>;

/// Asserts that a process would have ignored each invalid variant of the message that it receives.
pub fn check(step: &LocalStep<'_, Node>, node: &Node) {
    let (Some(before), Some((from, message))) = (step.before(), step.message()) else { return };
    let receive = |id, state, from, message: &Wire| {
        let (mut state, mut out) = (Cow::Owned(state), Out::new());
        node.pbft.on_msg(id, &mut state, from, Event::Wire(message.clone()), &mut out);
        (state.into_owned(), out.len())
    };
    // Any message lets a replica start the work that a timeout has left, and shows that its sender is reachable.
    let settle = |state, from| receive(step.process(), state, from, &Message::Proof(Vec::new())).0;
    let settled = settle(settle(before.clone(), 0.into()), from);
    let assert_ignored = |id, from, message: &Wire| {
        let (after, outputs) = receive(id, settled.clone(), from, message);
        assert!(outputs == 0 && after == settled, "{id:?} must ignore this message from {from:?}: {message:?}");
    };
    forgeries(message).iter().for_each(|forgery| assert_ignored(step.process(), from, forgery));
    replays::of(message, &settled).iter().for_each(|replay| assert_ignored(step.process(), from, replay));
    if !matches!(message, Message::Request(_) | Message::Reply(_)) {
        assert_ignored(step.process(), outsider(), message);
    }
    if !matches!(message, Message::Reply(_)) {
        assert_ignored(outsider(), from, message);
    }
}

/// A process that is no replica.
fn outsider() -> Id {
    Id::from(4)
}

fn forgeries(message: &Wire) -> Vec<Wire> {
    let mut all = Vec::new();
    match message {
        Message::Request(request) => {
            all.push(Message::Request(Signed::new(&other_keys(request.signer), request.signer, request.value.clone())))
        }
        Message::PrePrepare(vote, _) => {
            all.extend(votes(vote).map(|vote| Message::PrePrepare(vote, batch(outsider(), FORGED))))
        }
        Message::Vote(vote) => all.extend(votes(vote).map(Message::Vote)),
        Message::Reply(signed) => {
            let (signer, (view, reply)) = (signed.signer, &signed.value);
            let mut add = |keys, signer, edit: fn(&mut Reply<Option<u8>>)| {
                let mut reply = reply.clone();
                edit(&mut reply);
                all.push(Message::Reply(Signed::new(&keys, signer, (*view, reply))));
            };
            add(other_keys(signer), signer, |_| {});
            add(Ideal(outsider()), outsider(), |_| {});
            add(Ideal(signer), signer, |reply| reply.client = Id::from(usize::from(reply.client) + 1));
        }
        Message::ViewChange(change) => all.extend(view_changes(change).into_iter().map(Message::ViewChange)),
        Message::NewView(new_view) => new_views(new_view.signer, &new_view.value, &mut all),
        Message::Proof(certificate) => {
            all.extend(certificates(certificate).into_iter().map(Message::Proof));
            let Vote { sequence, digest, .. } = certificate[0].value;
            all.push(Message::Proof(certify(Vote::new(Phase::Prepare(0), sequence, digest))));
            all.push(Message::Proof(certify(Vote::new(Phase::Commit(0), u64::MAX, digest))));
        }
        Message::Content(_) => all.push(Message::Content(Content::Part(FORGED))),
        _ => {}
    }
    all
}

fn other_keys(signer: Id) -> Ideal {
    Ideal(Id::from(usize::from(signer) + 1))
}

fn votes(vote: &Signed<Vote, Signature>) -> std::array::IntoIter<Signed<Vote, Signature>, 2> {
    [Signed::new(&other_keys(vote.signer), vote.signer, vote.value), sign(outsider(), vote.value)].into_iter()
}

fn certify(vote: Vote) -> Certificate<Signature> {
    vec![sign(0.into(), vote), sign(1.into(), vote), sign(2.into(), vote)]
}

fn certificates(certificate: &Certificate<Signature>) -> Vec<Certificate<Signature>> {
    let (last, others) = certificate.split_last().expect("a correct replica sends no empty certificate");
    let with = |votes: &[Signed<Vote, Signature>]| [others, votes].concat();
    let Vote { phase, sequence, digest: content, .. } = last.value;
    let with_other = |phase, sequence, content| with(&[sign(last.signer, Vote::new(phase, sequence, content))]);
    vec![
        certificate[..2].to_vec(),
        with(&[last.clone(), last.clone()]),
        with(&[last.clone(), sign(outsider(), last.value)]),
        with_other(Phase::Prepare(0), sequence, content),
        with_other(Phase::Commit(u64::MAX), sequence, content),
        with_other(phase, sequence + 1, content),
        with_other(phase, sequence, digest(batch(outsider(), FORGED))),
        with(&[Signed::new(&other_keys(last.signer), last.signer, last.value)]),
    ]
}

fn view_changes(change: &Change) -> Vec<Change> {
    let (signer, ViewChange { view, stable, .. }) = (change.signer, &change.value);
    let low = stable.first().map_or(0, |vote| vote.value.sequence);
    let proof = |phase, sequence| certify(Vote::new(phase, sequence, digest(Vec::new())));
    let prepared = |sequence| proof(Phase::Prepare(0), sequence);
    let mut all = vec![
        Signed::new(&other_keys(signer), signer, change.value.clone()),
        Signed::new(&Ideal(outsider()), outsider(), change.value.clone()),
    ];
    let mut add = |stable: &Certificate<Signature>, prepared| {
        all.push(Signed::new(&Ideal(signer), signer, ViewChange::new(*view, stable.clone(), prepared)));
    };
    add(&proof(Phase::Checkpoint, low + WINDOW)[..2].to_vec(), Vec::new());
    add(&prepared(low + WINDOW), Vec::new());
    add(stable, vec![Vec::new()]);
    add(stable, vec![prepared(low + 1)[..2].to_vec()]);
    add(stable, vec![proof(Phase::Prepare(*view), low + 1)]);
    add(stable, vec![prepared(low)]);
    add(stable, vec![prepared(low + WINDOW + 1)]);
    add(stable, vec![prepared(low + 1), prepared(low + 1)]);
    all
}

fn new_views(primary: Id, changes: &[Change], all: &mut Vec<Wire>) {
    let mut add = |keys, signer, changes| all.push(Message::NewView(Signed::new(&keys, signer, changes)));
    let backup = Id::from((usize::from(primary) + 1) % 4);
    add(other_keys(primary), primary, changes.to_vec());
    add(Ideal(backup), backup, changes.to_vec());
    add(Ideal(primary), primary, Vec::new());
    add(Ideal(primary), primary, changes[..2].to_vec());

    let (last, others) = changes.split_last().expect("a new view has view changes");
    let mut later = last.value.clone();
    later.view += 1;
    let mut replacements = view_changes(last);
    replacements.extend([others[0].clone(), Signed::new(&Ideal(last.signer), last.signer, later)]);
    for replacement in replacements {
        add(Ideal(primary), primary, [others, &[replacement]].concat());
    }
}
