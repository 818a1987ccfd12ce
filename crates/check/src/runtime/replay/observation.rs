//! The requests and indications in the recordings of all nodes, in one order.

use super::error::{Error, Place};
use super::files::{Life, Record, Records};
use super::merge::Unmerged;
use crate::runtime::record::form::{In, Line};
use crate::runtime::record::words;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, VecDeque};

/// An event at the interface between a process and its application.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Observed<R, I> {
    /// The process handled a request.
    Request(R),
    /// The process emitted an indication.
    Indication(I),
    /// The node crashed or was shut down.
    Stop,
    /// The node restarted.
    Restart,
}

/// An event in a recording.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Observation<R, I> {
    /// The node's ID.
    pub node: usize,
    /// The location of the event's step in the recording.
    pub place: Place,
    /// The event.
    pub event: Observed<R, I>,
}

/// Returns the requests and indications of all nodes, without running an actor.
///
/// In the returned order, no message is received before it is sent. Concurrent steps are ordered by the nodes' clocks.
/// The last batch before a crash may not have become durable, so its indications are omitted if the node restarted.
///
/// # Errors
///
/// Returns [`Unmerged`] if a recording is missing, incomplete or unreadable, or if no valid order of the steps exists.
pub fn observe<R: DeserializeOwned, I: DeserializeOwned>(
    records: &Records,
) -> Result<Vec<Observation<R, I>>, Unmerged> {
    let queues = records.nodes.iter().map(|record| steps(record, records.nodes.len()));
    let mut queues = queues.collect::<Result<Vec<VecDeque<Step<R, I>>>, _>>()?;
    let mut sent = BTreeMap::<(usize, u64), u64>::new();
    let mut observations = Vec::new();
    loop {
        let was_sent = |(from, incarnation, number)| sent.get(&(from, incarnation)).is_some_and(|sent| number < *sent);
        let heads = queues.iter().enumerate().filter_map(|(node, queue)| Some((node, queue.front()?)));
        let ready = heads.filter(|(_, step)| step.received.is_none_or(was_sent));
        let Some((node, _)) = ready.min_by_key(|(_, step)| step.time) else { break };
        let Step { place, incarnation, sends, events, .. } = queues[node].pop_front().expect("it is the head");
        *sent.entry((node, incarnation)).or_default() += sends;
        observations.extend(events.into_iter().map(|event| Observation { node, place: place.clone(), event }));
    }
    match queues.iter().find_map(VecDeque::front) {
        None => Ok(observations),
        Some(step) => {
            let reason = "a message is received that no earlier step has sent".to_string();
            Err(Unmerged::Impossible { place: step.place.clone(), reason })
        }
    }
}

struct Step<R, I> {
    place: Place,
    incarnation: u64,
    /// The time at which the step's batch was committed.
    time: u64,
    /// The sender, the sender's incarnation and the number of the message that the step handles.
    received: Option<(usize, u64, u64)>,
    sends: u64,
    events: Vec<Observed<R, I>>,
}

fn steps<R: DeserializeOwned, I: DeserializeOwned>(
    record: &Record,
    nodes: usize,
) -> Result<VecDeque<Step<R, I>>, Unmerged> {
    let mut steps = VecDeque::new();
    for (earlier, life) in record.lives.iter().enumerate() {
        if !life.is_whole() || life.incarnation != earlier as u64 + 1 {
            return Err(Unmerged::Incomplete(format!("part of the recording of node {} is missing", record.node)));
        }
        let mut committed = committed(life, nodes, earlier + 1 < record.lives.len())?;
        if let Some(first) = committed.first_mut().filter(|_| !steps.is_empty()) {
            first.events.insert(0, Observed::Restart);
        }
        if let Some(last) = committed.last_mut() {
            last.events.push(Observed::Stop);
        }
        steps.extend(committed);
    }
    Ok(steps)
}

/// Returns the steps of an incarnation, up to its last commit.
fn committed<R: DeserializeOwned, I: DeserializeOwned>(
    life: &Life,
    nodes: usize,
    restarted: bool,
) -> Result<Vec<Step<R, I>>, Unmerged> {
    let unreadable = |error: Error| Unmerged::Incomplete(error.to_string());
    let mut steps: Vec<Step<R, I>> = Vec::new();
    let (mut released, mut committed) = (0, 0);
    let mut lines = life.lines();
    while let Some((place, line)) = lines.next().map_err(unreadable)? {
        released = committed;
        let (input, out, packed) = match line {
            Line::Start { processes, .. } | Line::Admit { processes, .. } if processes != nodes => {
                return Err(Unmerged::Incomplete(format!("found recordings of {nodes} nodes, expected {processes}")));
            }
            Line::Start { out, packed, .. } => (None, out, packed),
            Line::Step { input, out, packed, .. } => (Some(input), out, packed),
            Line::Commit { time, .. } => {
                steps[committed..].iter_mut().for_each(|step| step.time = time);
                committed = steps.len();
                continue;
            }
            Line::Admit { .. } | Line::End { .. } => continue,
        };
        let Some(out) = out else { break };
        let (mut events, mut received) = (Vec::new(), None);
        match input {
            Some(In::Request(request)) => events.push(Observed::Request(read(&place, &request, packed)?)),
            Some(In::Message { from, incarnation, number, .. }) => received = Some((from, incarnation, number)),
            _ => {}
        }
        for indication in &out.told {
            events.push(Observed::Indication(read(&place, indication, packed)?));
        }
        let sends = out.sent.len() as u64;
        steps.push(Step { place, incarnation: life.incarnation, time: 0, received, sends, events });
    }
    steps.truncate(committed);
    if restarted {
        for step in &mut steps[released..] {
            step.events.retain(|event| !matches!(event, Observed::Indication(_)));
        }
    }
    Ok(steps)
}

fn read<T: DeserializeOwned>(place: &Place, value: &RawValue, packed: bool) -> Result<T, Unmerged> {
    words::read(value, packed).map_err(|reason| Unmerged::Incomplete(format!("{place}: {reason}")))
}
