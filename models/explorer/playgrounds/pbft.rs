//! PBFT: a key-value store with one client, and replicas that the user can make lie.

use super::playground;
use super::store::{self, GET, PUT, Store};
use crate::host::{self, Application, Context, Hint, IndicationOf};
use synod::consensus::pbft::message::{Content, Message, Signed, Vote};
use synod::consensus::pbft::{DurablePbft, Pbft, Storage};
use synod::event::Module;
use synod::quorum::Byzantine;
use synod::signature::{Digests, Ideal};
use synod::stateright::actor::{Actor, Id};
use synod::system::Parameter;
use synod_models::Case;
use synod_models::consensus::pictures;
use synod_models::run::Playground;

pub fn case() -> Case {
    let system = |[n]: [usize; 1]| {
        let quorums = Byzantine::new(n, (n - 1) / 3).expect("fewer than a third are faulty");
        host::system(n + 1, |id| Node(Pbft::new(quorums, Store::default(), Ideal(id.into())).durable(), id == n))
            .always("agreement")
            .processes(|all| {
                let correct = || all.states().filter(|(_, it)| !it.durable.memory).map(|(_, it)| &it.actor);
                correct()
                    .all(|one| correct().all(|other| one.executed != other.executed || one.machine == other.machine))
            })
    };
    playground("a key-value store that tolerates lies", [Parameter::new("replicas", 4, 4..=7)], system, |p, state| {
        let prefix = if state.durable.memory { "lying " } else { "" };
        pictures::pbft_process(p, p.count() - 1, prefix).row("store", &state.actor.machine)
    })
}

/// The algorithm, and whether the process is the client.
struct Node(DurablePbft<Store, Ideal>, bool);

impl Application for Node {
    type Actor = DurablePbft<Store, Ideal>;
    /// Whether the replica lies.
    type Memory = bool;
    type Packet = ();

    const PLAYGROUND: Playground =
        Playground::new(20, &[PUT, GET, ("lie", "makes a replica equivocate, and falsify its votes and replies")])
            .corruption("lie")
            .background(&["Status", "Throttle"]);

    fn actor(&self) -> &Self::Actor {
        &self.0
    }

    fn on_line(&self, context: &mut Context<'_, Self>, number: u64, words: &[&str]) -> Result<(), Hint> {
        match (words, self.1) {
            (["lie"], true) => return Err(Hint::Because("Choose a replica.")),
            (["lie"], false) if *context.memory() => return Err(Hint::Because("This replica already lies.")),
            (["lie"], false) => {
                *context.memory() = true;
                context.reply(number, "Byzantine from now on");
            }
            _ => context.request(store::request(number, words)?),
        }
        Ok(())
    }

    fn on_indication(&self, context: &mut Context<'_, Self>, indication: IndicationOf<Self>) {
        context.reply(indication.number(), store::result(indication));
    }

    fn first_storage(&self) -> Option<<Self::Actor as Actor>::Storage> {
        Some(Storage::default())
    }

    fn on_send(&self, context: &mut Context<'_, Self>, to: Id, message: &mut <Self::Actor as Module>::Wire) {
        if !*context.memory() {
            return;
        }
        let (id, keys) = (context.id, Ideal(context.id));
        let sign = |vote: Vote, digest| Signed::new(&keys, id, Vote::new(vote.phase, vote.sequence, digest));
        match message {
            // A request cannot be forged, but it can be repeated, so that p1 gets another batch than the others.
            Message::PrePrepare(vote, batch) => {
                batch.extend(batch.first().filter(|_| to != Id::from(1)).cloned());
                *vote = sign(vote.value, keys.digest(&Content::<_, String, (String, String), _>::Batch(batch.clone())));
            }
            Message::Vote(vote) => *vote = sign(vote.value, keys.digest(&"forged")),
            Message::Reply(reply) => {
                reply.value.1.outputs.fill("forged".to_string());
                *reply = Signed::new(&keys, id, reply.value.clone());
            }
            _ => {}
        }
    }
}
