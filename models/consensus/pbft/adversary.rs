//! What a Byzantine replica may send. It is also the client of the two commands 1 and 2, which compete for a sequence
//! number.

use super::node::{Signature, Statement, Wire};
use super::properties::{FORGED, History, Model};
use stateright::actor::Id;
use synod::consensus::pbft::message::{
    Batch, Certificate, Content, Message, Operation, Phase, Request, Signed, ViewChange, Vote,
};
use synod::event::others;
use synod::signature::{Digest, Digests, Ideal};
use synod::system::Faults;

const QUORUMS: [[usize; 3]; 4] = [[0, 1, 2], [0, 1, 3], [0, 2, 3], [1, 2, 3]];

pub fn batch(client: Id, command: u8) -> Batch<Option<u8>, Signature> {
    vec![Signed::new(&Ideal(client), client, Request::new(1, vec![Operation::Apply(Some(command))]))]
}

pub fn digest(batch: Batch<Option<u8>, Signature>) -> Digest {
    Ideal(0.into()).digest(&Content::<_, Option<u8>, u8, _>::Batch(batch))
}

pub fn sign(id: Id, vote: Vote) -> Signed<Vote, Signature> {
    Signed::new(&Ideal(id), id, vote)
}

/// Returns the prepare and the commit of `id` for `batch`. The primary's prepare is a pre-prepare.
pub fn votes(id: Id, view: u64, sequence: u64, batch: Batch<Option<u8>, Signature>) -> Vec<Wire> {
    let vote = |phase| sign(id, Vote::new(phase, sequence, digest(batch.clone())));
    let (prepare, commit) = (vote(Phase::Prepare(view)), Message::Vote(vote(Phase::Commit(view))));
    vec![
        if usize::from(id) as u64 == view { Message::PrePrepare(prepare, batch) } else { Message::Vote(prepare) },
        commit,
    ]
}

/// Returns the view changes of `id` for view 1: without a certificate, and with each one for one of `commands`.
pub fn view_changes(id: Id, client: Id, commands: &[u8]) -> Vec<Signed<ViewChange<Signature>, Signature>> {
    let change = |prepared| Signed::new(&Ideal(id), id, ViewChange::new(1, Vec::new(), prepared));
    let mut changes = vec![change(Vec::new())];
    for command in commands {
        let vote = Vote::new(Phase::Prepare(0), 1, digest(batch(client, *command)));
        for quorum in &QUORUMS {
            changes.push(change(vec![quorum.map(|signer| sign(signer.into(), vote)).to_vec()]));
        }
    }
    changes
}

/// Returns the messages with which replica 1 can start view 1 after command 1 was proposed, hiding its own certificate.
pub fn new_views() -> Vec<Wire> {
    let (id, mut messages) = (Id::from(1), Vec::new());
    let changes = [0, 1, 2, 3].map(|of| view_changes(of.into(), id, if of == 1 { &[] } else { &[1] }));
    for &[first, second, third] in &QUORUMS {
        for one in &changes[first] {
            for two in &changes[second] {
                let new_view =
                    |three: &Signed<_, _>| Signed::new(&Ideal(id), id, vec![one.clone(), two.clone(), three.clone()]);
                messages.extend(changes[third].iter().map(|three| Message::NewView(new_view(three))));
            }
        }
    }
    messages
}

/// Lets the replicas `faulty` turn Byzantine, and send `lies(from, to)` once the signatures in them exist.
pub fn byzantine(system: Model, faulty: &'static [usize], lies: fn(Id, usize) -> Vec<Wire>) -> Model {
    let addressed = |id: &usize| {
        let mut messages = Vec::new();
        for to in others(4, (*id).into()) {
            messages.extend(lies((*id).into(), to.into()).into_iter().map(|lie| (to, lie)));
        }
        messages
    };
    let all = Vec::from_iter(faulty.iter().map(addressed));
    let faults = Faults::at_most(faulty.len() as u8).among(faulty.iter().copied());
    let of =
        move |id: Id| faulty.iter().position(|it| id == (*it).into()).map_or(Vec::new(), |place| all[place].clone());
    system.byzantine(faults, of).restrict_byzantine(|history, lie| match &lie.message {
        Message::ViewChange(change) => is_available(history, lie.from, change),
        Message::NewView(new_view) => new_view.value.iter().all(|change| is_available(history, lie.from, change)),
        _ => true,
    })
}

fn is_available(history: &History, to: Id, change: &Signed<ViewChange<Signature>, Signature>) -> bool {
    let has = |signer: Id, statement| signer == to || history.signed.binary_search(&(signer, statement)).is_ok();
    let has_all = |certificate: &Certificate<_>| certificate.iter().all(|it| has(it.signer, Statement::Vote(it.value)));
    has(change.signer, Statement::ViewChange(change.value.clone())) && change.value.prepared.iter().all(has_all)
}

/// Falsifies the messages of replica 0, which otherwise follows the protocol, differently for each receiver.
pub fn falsify(to: usize, message: &mut Wire) {
    let (id, keys) = (Id::from(0), Ideal(0.into()));
    match message {
        Message::PrePrepare(vote, batch) => {
            match (vote.value.sequence % 4, to) {
                (1, 1) | (2, 2 | 3) => batch.clear(),
                (3, _) => batch[0].value.operations = [Operation::Apply(Some(FORGED))].into(),
                _ => batch.push(batch[0].clone()),
            }
            *vote = sign(id, Vote::new(vote.value.phase, vote.value.sequence, digest(batch.clone())));
        }
        Message::Vote(vote) if to == 2 => {
            *vote = sign(id, Vote::new(vote.value.phase, vote.value.sequence, digest(Vec::new())))
        }
        Message::Reply(reply) => {
            reply.value.1.outputs.fill(Some(FORGED));
            *reply = Signed::new(&keys, id, (u64::MAX, reply.value.1.clone()));
        }
        Message::ViewChange(change) => {
            let view = change.value.view + u64::from(to == 3);
            *change = Signed::new(&keys, id, ViewChange::new(view, Vec::new(), Vec::new()));
        }
        Message::Proof(certificate) => certificate.iter_mut().for_each(|vote| vote.value.digest = digest(Vec::new())),
        Message::Content(content) => *content = Content::Part(FORGED),
        _ => {}
    }
}
