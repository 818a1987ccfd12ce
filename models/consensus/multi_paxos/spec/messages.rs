//! The refinement mapping of messages, which the specification splits by slot.

use super::{Server, Spec, Votes, command, vote};
use synod::consensus::multi_paxos::{Body, Message};
use synod::event::Module;
use synod::system::Envelope;
use synod_testkit::conformance::SpecState;
use synod_testkit::conformance::value::*;

const TYPES: [&str; 6] = ["prepare", "promise", "report", "accept", "accepted", "decided"];

/// Maps the messages in the network, given all votes that each server has saved.
pub fn sent<'m>(messages: impl Iterator<Item = &'m Envelope<<Server as Module>::Wire>>, votes: &[&Votes]) -> Spec {
    let all: Vec<_> = messages.flat_map(|envelope| split(envelope, votes[usize::from(envelope.from)])).collect();
    let of_type = |wanted| set(all.iter().filter(|(kind, _)| *kind == wanted).map(|(_, message)| message.clone()));
    record(TYPES.map(|kind| (kind, of_type(kind))))
}

/// Returns the specification's messages for one of the code's, each with its type.
fn split(envelope: &Envelope<<Server as Module>::Wire>, votes: &Votes) -> Vec<(&'static str, Spec)> {
    let Message { ballot, body } = &envelope.message;
    let (from, in_ballot) = (|| ("from", process(envelope.from)), || ("ballot", number(*ballot)));
    let decisions = |last: u64| (1..=last).map(|slot| ("decided", record([in_ballot(), ("slot", number(slot))])));
    match body {
        Body::Prepare => vec![("prepare", record([in_ballot()]))],
        Body::Promise(reported) => {
            // A promise has no commands, nor the ballots of decided slots: those come from the sender's saved votes.
            let report = |slot| {
                let limit = reported.span_of(slot)?.ballot.min(ballot - 1);
                let &(voted, _, command) = votes.iter().rfind(|vote| vote.0 <= limit && vote.1 == slot)?;
                let [voted, slot, command] = [number(voted), number(slot), number(command)];
                Some(("report", record([from(), in_ballot(), ("voted", voted), ("slot", slot), ("command", command)])))
            };
            let reports = (1..).take_while(|slot| reported.span_of(*slot).is_some()).filter_map(report);
            reports.chain(decisions(reported.decided)).chain([("promise", record([from(), in_ballot()]))]).collect()
        }
        Body::Accept { after, entries, decided } => {
            let accept = |(slot, entry)| ("accept", vote((*ballot, slot, command(Some(entry)))));
            (after + 1..).zip(entries.iter()).map(accept).chain(decisions(*decided)).collect()
        }
        Body::Accepted(reached) | Body::Gap(reached) => {
            (1..=*reached).map(|slot| ("accepted", record([from(), in_ballot(), ("slot", number(slot))]))).collect()
        }
        // A wrong answer to a fetch shows in the candidate's vote.
        _ => Vec::new(),
    }
}

/// Returns `end` without the messages of these types that were sent since `before`.
pub fn unsend(before: &SpecState, mut end: SpecState, types: &[&str]) -> SpecState {
    let (Spec::Record(old), Some(Spec::Record(sent))) = (&before["msgs"], end.get_mut("msgs")) else {
        panic!("messages are sorted by type");
    };
    sent.extend(types.iter().map(|kind| (kind.to_string(), old[*kind].clone())));
    end
}
