//! The replicated state: the jobs that are not done yet.

use crate::release::Job;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};
use synod::runtime::replica::{Context, MemoryStateMachine, OutputCodec};

/// The lock whose holder runs the jobs.
pub(crate) const DISPATCHER: &str = "dispatcher";

/// The number of jobs in the answer to a query.
const PAGE: usize = 100;

/// Names a job. Tickets are ordered by the time at which they are due.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Ticket {
    pub(crate) due: SystemTime,
    pub(crate) id: u64,
}

#[derive(Serialize, Deserialize)]
pub(crate) enum Command {
    /// The command has a delay and no date, because `apply` gets the time from the cluster.
    Submit { job: Job, delay_ms: u32 },
    /// The dispatcher with this fencing token has run these jobs.
    Finish { token: u64, tickets: Vec<Ticket> },
}

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Queue {
    pending: BTreeMap<Ticket, Job>,
}

impl MemoryStateMachine for Queue {
    type Command = Command;
    /// The ticket of a submitted job.
    type Output = Option<Ticket>;
    type Query = ();
    /// The jobs that are due first.
    type Answer = Vec<(Ticket, Job)>;

    const OUTPUTS: OutputCodec<Option<Ticket>> = OutputCodec::serde();

    fn apply_with(&mut self, context: &Context<'_>, command: Command) -> Option<Ticket> {
        match command {
            Command::Submit { job, delay_ms } => {
                let due = context.time() + Duration::from_millis(delay_ms.into());
                let ticket = Ticket { due, id: context.index() };
                self.pending.insert(ticket, job);
                Some(ticket)
            }
            Command::Finish { token, tickets } => {
                // A dispatcher that was paused may not know yet that it has a successor.
                if context.holds_lock(DISPATCHER, token) {
                    for ticket in &tickets {
                        self.pending.remove(ticket);
                    }
                }
                None
            }
        }
    }

    fn query(&self, (): ()) -> Vec<(Ticket, Job)> {
        self.pending.iter().take(PAGE).map(|(ticket, job)| (*ticket, job.clone())).collect()
    }
}
