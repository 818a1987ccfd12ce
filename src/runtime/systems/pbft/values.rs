//! Adapts PBFT to an application's serde types, of which a Byzantine process may send any value.

use crate::bytes::Bytes;
use crate::consensus::pbft::message::{Content, Message, Operation, Request, Signed};
use crate::consensus::pbft::{DurablePbft, Keys, Machine, Pbft, Timer};
use crate::consensus::replicated_log::{self as log, Indication, Refusal};
use crate::event::{Emit, Event};
use crate::runtime::codec;
use crate::runtime::codec::Encoding;
use crate::runtime::env::stack;
use crate::signature::{Digest, Digests, Signatures};
use crate::size;
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::hash::Hash;
use std::slice;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};

/// The size of the largest command, for each second of the view timeout. Replicas must relay, check and save it in that
/// time, or they change the view instead.
const COMMAND_BYTES_PER_SECOND: u64 = 32 << 20;

const MAX_REPLY_BYTES: u64 = 1 << 20;

/// Keys whose digests cover the names of fields and variants. Without them, two values of an untagged enum, or of a
/// struct that skips fields, can have the same digest, and a primary could have replicas execute different batches.
pub(super) struct NamedDigests<K> {
    pub keys: Arc<K>,
    /// The host clears it in a cluster that an earlier release has founded.
    pub sorts_maps: Arc<AtomicBool>,
}

impl<K> Clone for NamedDigests<K> {
    fn clone(&self) -> Self {
        NamedDigests { keys: self.keys.clone(), sorts_maps: self.sorts_maps.clone() }
    }
}

impl<K: Digests> Digests for NamedDigests<K> {
    fn digest<T: Serialize + Hash>(&self, value: &T) -> Digest {
        let bytes =
            if self.sorts_maps.load(Relaxed) { codec::canonical(value) } else { codec::earlier_canonical(value) };
        // A correct process neither sends nor saves a value that it cannot encode, so no signature of one is valid.
        self.keys.digest(&bytes.ok().map(Bytes::from))
    }
}

impl<K: Signatures<Digest>> Signatures<Digest> for NamedDigests<K> {
    type Signature = K::Signature;

    fn sign(&self, digest: &Digest) -> K::Signature {
        self.keys.sign(digest)
    }

    fn verify(&self, signer: Id, digest: &Digest, signature: &K::Signature) -> bool {
        self.keys.verify(signer, digest, signature)
    }
}

/// A process that receives only commands that it can save and relay. A failed save would stop every replica. It submits
/// the application's commands as its peers will decode them.
pub(super) struct Validated<M, K> {
    pub process: DurablePbft<M, K>,
    max_command_bytes: u64,
    pub host: Arc<OnceLock<Start>>,
}

/// What is known once the directory is open.
pub(super) struct Start {
    /// Whether the operator has accepted other results than the replica has saved.
    pub discards_results: bool,
}

impl<M: Clone, K: Clone> Validated<M, K> {
    pub fn new(process: Pbft<M, K>) -> Self {
        let (view_timeout, max_reply_bytes) = process.local_settings();
        Validated {
            process: process.max_reply_bytes(max_reply_bytes.unwrap_or(MAX_REPLY_BYTES)).durable(),
            max_command_bytes: COMMAND_BYTES_PER_SECOND.saturating_mul(view_timeout.as_secs().max(1)),
            host: Arc::default(),
        }
    }
}

impl<M: Machine<Command: DeserializeOwned>, K> Validated<M, K> {
    /// Replaces each command with its decoded form, or returns why the request is refused.
    fn admit(&self, commands: &mut [M::Command]) -> Result<(), Refusal> {
        if commands.iter().any(|command| size::of(command) > self.max_command_bytes) {
            return Err(Refusal::TooLarge(self.max_command_bytes));
        }
        commands.iter_mut().try_for_each(replace_with_decoded).map_err(|error| {
            tracing::error!("cannot encode a command: {error}");
            Refusal::Unsupported
        })
    }
}

impl<M: Machine<Command: DeserializeOwned>, K: Keys> Actor for Validated<M, K> {
    type Msg = <DurablePbft<M, K> as Actor>::Msg;
    type State = <DurablePbft<M, K> as Actor>::State;
    type Storage = <DurablePbft<M, K> as Actor>::Storage;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let discards_results = self.host.get().is_some_and(|start| start.discards_results);
        let storage =
            storage.as_ref().map(|saved| if discards_results { saved.without_results() } else { saved.clone() });
        delegate(out, |effects| self.process.on_start(id, &storage, effects))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, mut event: Self::Msg, out: &mut Out<Self>) {
        match &mut event {
            Event::Request(request) => {
                if let Err(reason) = self.admit(commands_of(request)) {
                    for offset in 0..commands_of(request).len() as u64 {
                        let number = request.number().wrapping_add(offset);
                        out.indicate(id, Indication::Refused { number, reason });
                    }
                    return;
                }
            }
            Event::Wire(Message::Request(request)) if !are_valid(slice::from_ref(request)) => return,
            Event::Wire(Message::PrePrepare(_, batch) | Message::Content(Content::Batch(batch)))
                if !are_valid(batch) =>
            {
                return;
            }
            _ => {}
        }
        delegate(out, |effects| self.process.on_msg(id, state, from, event, effects));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        delegate(out, |effects| self.process.on_timeout(id, state, timer, effects));
    }

    fn name(&self) -> String {
        self.process.name()
    }
}

fn commands_of<C>(request: &mut log::Request<C>) -> &mut [C] {
    match request {
        log::Request::Propose { command, .. } | log::Request::Read { query: command, .. } => slice::from_mut(command),
        log::Request::ProposeAll { commands, .. } => commands,
        _ => &mut [],
    }
}

fn are_valid<C: Serialize + DeserializeOwned + Eq, S>(requests: &[Signed<Request<C>, S>]) -> bool {
    let mut operations = requests.iter().flat_map(|request| request.value.operations.iter());
    operations.all(|operation| match operation {
        Operation::Apply(command) | Operation::Read(command) => check(command).is_ok(),
        Operation::LimitOutputs(_) => true,
    })
}

/// Each command is checked alone, so that the verdict is the same in a request and in a batch.
fn check<C: Serialize + DeserializeOwned + Eq>(command: &C) -> Result<(), codec::Error> {
    if decoded(command)? == *command { Ok(()) } else { Err(codec::Error::changed()) }
}

fn replace_with_decoded<C: Serialize + DeserializeOwned + Eq>(command: &mut C) -> Result<(), codec::Error> {
    let copy = decoded(command)?;
    if copy != *command || codec::check_stable(command, &copy).is_err() {
        // Peers ignore a command that changes each time it is decoded, and could not verify its signature.
        check(&copy)?;
        codec::check_stable(&copy, &decoded(&copy)?)?;
    }
    *command = copy;
    Ok(())
}

fn decoded<C: Serialize + DeserializeOwned>(command: &C) -> Result<C, codec::Error> {
    codec::decode(&stack::with_margin(|| Encoding::Cbor.encode(command))?)
}

fn delegate<M: Machine<Command: DeserializeOwned>, K: Keys, T>(
    out: &mut Out<Validated<M, K>>,
    handler: impl FnOnce(&mut Out<DurablePbft<M, K>>) -> T,
) -> T {
    let mut effects = Out::new();
    let result = handler(&mut effects);
    out.append(&mut effects);
    result
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::by_hand::Cluster;
    use crate::consensus::pbft::message::{Phase, Vote};
    use crate::consensus::replicated_log::StateMachine;
    use crate::quorum::Byzantine;
    use crate::signature::Ideal;
    use serde::Deserialize;
    use stateright::util::{HashableHashMap, HashableHashSet};

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
    enum Command {
        Leaf,
        Not(Box<Command>),
        Lossy(u8, #[serde(skip_serializing, default)] u8),
    }

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Sink;

    impl StateMachine for Sink {
        type Command = Command;
        type Output = ();
        type Part = ();

        fn apply(&mut self, _: &Command) {}

        fn snapshot(&self) -> Vec<()> {
            Vec::new()
        }

        fn restore<'p>(&mut self, _: impl Iterator<Item = &'p ()>) {}
    }

    fn keys(id: usize) -> NamedDigests<Ideal> {
        NamedDigests { keys: Ideal(id.into()).into(), sorts_maps: Arc::new(true.into()) }
    }

    fn process(id: usize) -> Validated<Sink, NamedDigests<Ideal>> {
        Validated::new(Pbft::new(Byzantine::new(4, 1).unwrap(), Sink, keys(id)))
    }

    /// Returns a command that a peer can decode, and that no replica could save.
    fn too_deep() -> Command {
        let mut command = Command::Leaf;
        while Encoding::Cbor.encode(&command).is_ok() {
            command = (0..100).fold(command, |inner, _| Command::Not(inner.into()));
        }
        assert!(codec::decode::<Command>(&codec::canonical(&command).unwrap()).is_ok());
        command
    }

    #[test]
    fn an_invalid_command_of_a_peer_is_ignored() {
        for (command, is_valid) in [(Command::Leaf, true), (too_deep(), false), (Command::Lossy(1, 1), false)] {
            let request = Signed::new(&keys(0), 0.into(), Request::new(1, vec![Operation::Apply(command)]));
            let digest = keys(0).digest(&Content::<_, (), (), _>::Batch(vec![request.clone()]));
            let vote = Signed::new(&keys(0), 0.into(), Vote::new(Phase::Prepare(0), 1, digest));
            for message in [Message::Request(request.clone()), Message::PrePrepare(vote, vec![request])] {
                let (backup, id, mut out) = (process(1), Id::from(1), Out::new());
                let state = backup.on_start(id, &None, &mut Out::new());
                backup.on_msg(id, &mut Cow::Owned(state), 0.into(), Event::Wire(message), &mut out);
                assert_eq!(!out.is_empty(), is_valid);
            }
        }
    }

    #[test]
    fn an_invalid_command_of_the_application_is_refused_and_later_ones_are_applied() {
        let mut cluster = Cluster::new((0..4).map(process).collect());
        cluster.request(0, log::Request::ProposeAll { number: 1, commands: vec![Command::Leaf, too_deep()] });
        cluster.request(0, log::Request::Propose { number: 3, command: Command::Leaf });
        cluster.settle();
        let refused = |number| Indication::Refused { number, reason: Refusal::Unsupported };
        assert_eq!(cluster.told[0], [refused(1), refused(2), Indication::Applied { number: 3, index: 1, output: () }]);
    }

    #[test]
    fn digests_distinguish_values_with_equal_postcard_and_ignore_the_order_of_hash_containers() {
        #[derive(Hash, Serialize)]
        #[serde(untagged)]
        enum Amount {
            Credit { credit: u8 },
            Debit { debit: u8 },
        }
        let amounts = [Amount::Credit { credit: 1 }, Amount::Debit { debit: 1 }];
        assert_eq!(postcard::to_vec(&amounts[0]), postcard::to_vec(&amounts[1]));
        assert_ne!(codec::canonical(&amounts[0]).unwrap(), codec::canonical(&amounts[1]).unwrap());
        let digest = |last| {
            let set = |key| HashableHashSet::<u8>::from_iter(key..last);
            keys(0).digest(&HashableHashMap::<u8, _>::from_iter((0..40).map(|key| (key, set(key)))))
        };
        assert!(digest(50) == digest(50) && digest(50) != digest(51));
    }
}
